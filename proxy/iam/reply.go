package iam

import (
	"bytes"
	"cmp"
	"encoding/xml"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ais/ais/internal/httpserver"
)

const namespace = "https://iam.amazonaws.com/doc/" + version + "/"

// element is an XML element with either text or children.
type element struct {
	name, text string
	children   []element
}

func text(name, value string) element { return element{name: name, text: value} }

func parent(name string, children ...element) element { return element{name: name, children: children} }

func date(name string, unixMilli int64) element {
	return text(name, time.UnixMilli(unixMilli).UTC().Format(time.RFC3339))
}

// encoded is a policy document, which clients expect in percent-encoding.
func encoded(name, document string) element {
	return text(name, strings.ReplaceAll(url.QueryEscape(document), "+", "%20"))
}

func (e element) write(b *bytes.Buffer, attributes string) {
	b.WriteString("<" + e.name + attributes + ">")
	xml.Escape(b, []byte(e.text))
	for _, child := range e.children {
		child.write(b, "")
	}
	b.WriteString("</" + e.name + ">")
}

func (r *request) sendResult(result []element) {
	name := r.Form.Get("Action")
	id := text("RequestId", string(httpserver.RequestID(r.HTTP)))
	r.send(http.StatusOK, parent(name+"Response", parent(name+"Result", result...), parent("ResponseMetadata", id)))
}

func (r *request) sendError(err error) {
	id := string(httpserver.RequestID(r.HTTP))
	c := codeOf(err)
	message := err.Error()
	fault := "Receiver"
	switch c {
	case serviceFailure:
		r.service.log.Error("request failed", "operation", r.Form.Get("Action"), "request", id, "error", err)
		message = "internal error: search the node's log for this request id"
	case serviceUnavailable:
		r.HTTP.Response.Header.Set("Retry-After", "1")
	default:
		fault = "Sender"
	}
	detail := parent("Error", text("Type", fault), text("Code", string(c)), text("Message", message))
	r.send(c.status(), parent("ErrorResponse", detail, text("RequestId", id)))
}

func (r *request) send(status int, root element) {
	var body bytes.Buffer
	root.write(&body, ` xmlns="`+namespace+`"`)
	r.HTTP.SetStatusCode(status)
	r.HTTP.SetContentType("application/xml")
	r.HTTP.Response.Header.SetBytesV("X-Amzn-Requestid", httpserver.RequestID(r.HTTP))
	r.HTTP.Response.SetBodyRaw(body.Bytes())
}

const (
	pageDefault = "100"
	pageMax     = 1000
)

// page returns the items that Marker and MaxItems select, in the order of their unique keys, and the elements that say
// how to continue. It reorders items.
func page[T any](r *request, items []T, key func(T) string) ([]T, []element, error) {
	size, err := strconv.Atoi(cmp.Or(r.Form.Get("MaxItems"), pageDefault))
	if err != nil || size < 1 || size > pageMax {
		return nil, nil, validationError.errorf("MaxItems must be 1 to %d", pageMax)
	}
	marker := r.Form.Get("Marker")
	items = slices.DeleteFunc(items, func(item T) bool { return key(item) <= marker })
	slices.SortFunc(items, func(a, b T) int { return cmp.Compare(key(a), key(b)) })
	if len(items) <= size {
		return items, []element{text("IsTruncated", "false")}, nil
	}
	return items[:size], []element{text("IsTruncated", "true"), text("Marker", key(items[size-1]))}, nil
}

// list returns one page of items as a result.
func list[T any](r *request, name string, items []T, key func(T) string, show func(T) element) ([]element, error) {
	items, result, err := page(r, items, key)
	return append(result, members(name, items, show)), err
}

func members[T any](name string, items []T, show func(T) element) element {
	all := parent(name)
	for _, item := range items {
		member := show(item)
		member.name = "member"
		all.children = append(all.children, member)
	}
	return all
}

func itself(name string) string { return name }
