package minioadmin

import (
	"bytes"
	"net/http"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais/internal/httpserver"
)

// prefix begins the paths of the API.
const prefix = "/minio/admin/v3/"

// route is one call. It has exactly one of answer and change.
type route struct {
	method    string
	allow     func(*request) error
	encrypted bodies
	answer    func(*request) (any, error)
	change    func(*request) error
	noContent bool // clients take any status but 204 for a failure, and otherwise any but 200
}

// bodies is a set of the two bodies of a call.
type bodies uint8

const (
	inRequest bodies = 1 << iota
	inReply
)

func (rt route) status() int {
	if rt.noContent {
		return http.StatusNoContent
	}
	return http.StatusOK
}

var routes = map[string]route{
	"add-user":        {method: http.MethodPut, allow: administers, encrypted: inRequest, change: addUser},
	"set-user-status": {method: http.MethodPut, allow: administers, change: setUserStatus},
	"remove-user":     {method: http.MethodDelete, allow: administers, change: removeUser},
	"user-info":       {method: http.MethodGet, allow: viewsUsers, answer: describeUser},
	"list-users":      {method: http.MethodGet, allow: viewsUsers, encrypted: inReply, answer: listUsers},

	"update-group-members": {method: http.MethodPut, allow: administers, change: updateMembers},
	"set-group-status":     {method: http.MethodPut, allow: administers, change: setGroupStatus},
	"group":                {method: http.MethodGet, allow: viewsUsers, answer: describeGroup},
	"groups":               {method: http.MethodGet, allow: viewsUsers, answer: listGroups},

	"add-canned-policy":    {method: http.MethodPut, allow: administers, change: addPolicy},
	"remove-canned-policy": {method: http.MethodDelete, allow: administers, change: removePolicy},
	"info-canned-policy":   {method: http.MethodGet, allow: viewsUsers, answer: describePolicy},
	"list-canned-policies": {method: http.MethodGet, allow: viewsUsers, answer: listPolicies},

	"set-user-or-group-policy":    {method: http.MethodPut, allow: administers, change: setPolicies},
	"idp/builtin/policy/attach":   {method: http.MethodPost, allow: administers, encrypted: inRequest | inReply, answer: attachPolicies},
	"idp/builtin/policy/detach":   {method: http.MethodPost, allow: administers, encrypted: inRequest | inReply, answer: detachPolicies},
	"idp/builtin/policy-entities": {method: http.MethodGet, allow: viewsUsers, encrypted: inReply, answer: listAttachments},

	"add-service-account":    {method: http.MethodPut, allow: managesKeys, encrypted: inRequest | inReply, answer: addAccount},
	"update-service-account": {method: http.MethodPost, allow: managesKeys, encrypted: inRequest, change: updateAccount, noContent: true},
	"delete-service-account": {method: http.MethodDelete, allow: managesKeys, change: deleteAccount, noContent: true},
	"info-service-account":   {method: http.MethodGet, allow: byOperation, encrypted: inReply, answer: describeAccount},
	"info-access-key":        {method: http.MethodGet, allow: byOperation, encrypted: inReply, answer: describeAccount},
	"list-service-accounts":  {method: http.MethodGet, allow: byOperation, encrypted: inReply, answer: listAccounts},
	"list-access-keys-bulk":  {method: http.MethodGet, allow: byOperation, encrypted: inReply, answer: listAccountsByUser},

	"set-bucket-quota": {method: http.MethodPut, allow: administers, change: setQuota},
	"get-bucket-quota": {method: http.MethodGet, allow: byOperation, answer: getQuota},
	"info":             {method: http.MethodGet, allow: viewsCluster, answer: describeCluster},
	"accountinfo":      {method: http.MethodGet, allow: byOperation, answer: describeCaller},
}

// Serves reports whether the method and path of a request are those of a call that a Service answers.
func Serves(ctx *fasthttp.RequestCtx) bool {
	_, ok := callOf(ctx)
	return ok
}

func callOf(ctx *fasthttp.RequestCtx) (name string, served bool) {
	path, _ := httpserver.Target(ctx)
	call, ok := bytes.CutPrefix(path, []byte(prefix))
	if !ok {
		return "", false
	}
	return string(call), routes[string(call)].method == string(ctx.Method())
}
