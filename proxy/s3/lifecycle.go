package s3

import (
	"cmp"
	"errors"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/lifecycle"
	"github.com/ais/ais/proxy/gate"
)

// lifecycleBodyMax bounds the document of lifecycle rules, in bytes: a thousand of them are long.
const lifecycleBodyMax = 1 << 20

// bucketLifecycle says when objects of a bucket go. Package lifecycle knows what the rules mean.
var bucketLifecycle = bucketDocument[lifecycle.Configuration]{
	property: lifecycle.Property,
	missing:  codeNoSuchLifecycleConfiguration,
	parse:    parseLifecycle,
	load:     lifecycle.Parse,
	form:     func(c *lifecycle.Configuration) []byte { return c.Append(nil) },
	limit:    lifecycleBodyMax,
}

func parseLifecycle(b []byte) (*lifecycle.Configuration, error) {
	c := new(lifecycle.Configuration)
	if err := parseXML(b, c); err != nil {
		return nil, err
	}
	for i := range c.Rules {
		respellRule(&c.Rules[i])
	}
	err := c.Check()
	mistake, ok := errors.AsType[*lifecycle.Error](err)
	if !ok {
		return c, err
	}
	switch mistake.Fault {
	case lifecycle.Argument:
		return nil, &failure{code: codeInvalidArgument, message: mistake.Message, err: err}
	case lifecycle.Conflict:
		return nil, &failure{code: codeInvalidRequest, message: mistake.Message, err: err}
	}
	return nil, malformedXML(mistake.Message)
}

// setExpiration tells when the lifecycle rules of the bucket will take the object, if they will.
func (r *request) setExpiration(o *ais.Object) {
	if len(r.bucket.Properties) == 0 || !o.Latest {
		return
	}
	c, err := bucketLifecycle.parsed(r.h, r.bucket)
	if c == nil || err != nil {
		return // the object is well; what is wrong with the rules is for those who run them
	}
	due, rule := c.Expires(&lifecycle.Version{Name: o.Name, Size: o.Size, Tags: o.Attributes.Tags, ModifiedUnix: o.ModifiedUnix, Current: true})
	if rule == nil || due.Year() > 9999 { // an HTTP date has four digits
		return
	}
	b := append(make([]byte, 0, 128), `expiry-date="`...)
	b = appendHTTPTime(b, due.Unix())
	b = append(b, `", rule-id="`...)
	b = appendURL(b, rule.ID)
	r.setBytes(headerExpiration, append(b, '"'))
}

// The values of x-amz-transition-default-minimum-object-size.
const (
	transitionSizeDefault = "all_storage_classes_128K"
	transitionSizeVaries  = "varies_by_storage_class"
)

func (r *request) putLifecycle() error {
	size := cmp.Or(r.header(headerTransitionSize), transitionSizeDefault)
	if size != transitionSizeDefault && size != transitionSizeVaries {
		return failArgument("Want "+transitionSizeDefault+" or "+transitionSizeVaries+".", strings.ToLower(headerTransitionSize), size)
	}
	r.set(headerTransitionSize, size)
	return bucketLifecycle.put(r)
}

func (r *request) getLifecycle() error {
	r.set(headerTransitionSize, cmp.Or(r.bucket.Properties[gate.TransitionProperty], transitionSizeDefault))
	if err := bucketLifecycle.get(r); err != nil {
		return err
	}
	r.fillEmptyFilters()
	return nil
}

// transitionSize returns what is stored beside a lifecycle configuration: nothing for the default.
func (r *request) transitionSize(configuration string) string {
	if configuration != "" && r.header(headerTransitionSize) == transitionSizeVaries {
		return transitionSizeVaries
	}
	return ""
}
