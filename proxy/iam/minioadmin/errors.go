package minioadmin

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/httpserver"
)

// code is an error code of MinIO.
type code string

const (
	accessDenied    code = "AccessDenied"
	alreadyApplied  code = "XMinioAdminPolicyChangeAlreadyApplied" // mc takes it for success
	groupNotEmpty   code = "XMinioAdminGroupNotEmpty"
	internalError   code = "InternalError"
	invalidArgument code = "XMinioAdminInvalidArgument"
	malformedPolicy code = "XMinioMalformedIAMPolicy"
	noSuchAccount   code = "XMinioInvalidIAMCredentials"
	noSuchBucket    code = "NoSuchBucket"
	noSuchGroup     code = "XMinioAdminNoSuchGroup"
	noSuchPolicy    code = "XMinioAdminNoSuchPolicy"
	noSuchUser      code = "XMinioAdminNoSuchUser"
	policyInUse     code = "XMinioIAMPolicyInUse"
	unavailable     code = "ServiceUnavailable"
)

// deniedText begins the message of accessDenied.
const deniedText = "Access Denied."

func (c code) status() int {
	switch c {
	case accessDenied:
		return http.StatusForbidden
	case noSuchAccount, noSuchBucket, noSuchGroup, noSuchPolicy, noSuchUser:
		return http.StatusNotFound
	case internalError:
		return http.StatusInternalServerError
	case unavailable:
		return http.StatusServiceUnavailable
	}
	return http.StatusBadRequest
}

// failure is an error whose code does not follow from an ais.Kind.
type failure struct {
	error
	code code
}

func (c code) errorf(format string, args ...any) error {
	return &failure{fmt.Errorf(format, args...), c}
}

// ifKind gives the code to an error of a kind whose meaning depends on the call.
func (c code) ifKind(kind ais.Kind, err error) error {
	if ais.IsKind(err, kind) {
		return &failure{err, c}
	}
	return err
}

func codeOf(err error) code {
	if f, ok := errors.AsType[*failure](err); ok {
		return f.code
	}
	switch ais.KindOf(err) {
	case ais.Denied:
		return accessDenied
	case ais.Invalid, ais.Exists, ais.NotFound, ais.Precondition, ais.Exhausted:
		if ais.NounOf(err) == ais.NounPolicy {
			return malformedPolicy
		}
		return invalidArgument
	case ais.Unavailable, ais.StaleMap, ais.Canceled:
		return unavailable
	}
	return internalError
}

func (r *request) sendError(err error) {
	httpserver.SetFailure(r.HTTP, err)
	c := codeOf(err)
	message := err.Error()
	switch c {
	case accessDenied:
		if message != deniedText {
			message = deniedText + " " + message
		}
	case internalError:
		r.service.config.Log.Error("request failed", "request", string(httpserver.RequestID(r.HTTP)), "error", err)
		message = "internal error: search the node's log for this request id"
	case unavailable:
		r.HTTP.Response.Header.Set("Retry-After", "1")
	}
	SendError(r.HTTP, c.status(), string(c), message)
}

// SendError answers with an error in the form that mc displays. The audit log takes the code from the field kind.
func SendError(ctx *fasthttp.RequestCtx, status int, code, message string) {
	body, _ := json.Marshal(map[string]string{"Code": code, "kind": code, "Message": message, "RequestId": string(httpserver.RequestID(ctx))}) // of strings
	ctx.SetStatusCode(status)
	ctx.SetContentType("application/json")
	ctx.Response.SetBodyRaw(body)
}
