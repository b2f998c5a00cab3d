package integration

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/test/integration/internal/compat"
)

// compatCheck is a request with a test of its response.
type compatCheck struct {
	request compatRequest
	want    compatWant
	test    func(reply) error // in place of want; a fixture cannot hold such a check
}

// compatWant describes a response in one of four ways.
type compatWant struct {
	Status  string           `json:",omitempty"` // optionally with an S3 error code, such as "403 AccessDenied"
	Content string           `json:",omitempty"` // see contentOf
	Setting *api.Setting     `json:",omitempty"` // its name and value
	Facts   compat.Inventory `json:",omitempty"` // see responseFacts

	// mentions marks the facts that every release must show. An older release than the writer may lack the fields of others.
	mentions    string
	olderReader bool
}

func (q compatRequest) wantStatus(want string) compatCheck {
	return compatCheck{request: q, want: compatWant{Status: want}}
}

// wantContent expects exactly the bytes of the parts.
func (q compatRequest) wantContent(parts ...value) compatCheck {
	var content []byte
	for _, p := range parts {
		content = append(content, p.bytes()...)
	}
	return q.wantBytes(content)
}

func (q compatRequest) wantBytes(content []byte) compatCheck {
	return compatCheck{request: q, want: compatWant{Content: contentOf(content)}}
}

// wantFacts expects values in the response, such as `$.state = "released"`.
func (q compatRequest) wantFacts(facts ...string) compatCheck {
	want := compatWant{Facts: compat.Inventory{}}
	for _, fact := range facts {
		want.Facts[fact] = true
	}
	return compatCheck{request: q, want: want}
}

func (q compatRequest) satisfies(test func(reply) error) compatCheck {
	return compatCheck{request: q, test: test}
}

func contentOf(b []byte) string {
	return fmt.Sprintf("%d bytes with the SHA-256 %.16s", len(b), hash(b))
}

func (c compatCheck) run(ctx context.Context, clients ...*raw) (retries int, err error) {
	test := c.test
	if test == nil {
		test = c.want.check
	}
	r, retries, err := c.request.send(ctx, clients...)
	if err == nil {
		err = test(r)
	}
	if err != nil {
		err = fmt.Errorf("%s: %w", strings.TrimSpace(c.request.accessKey+" "+c.request.line), err)
	}
	return retries, err
}

func (w compatWant) check(r reply) error {
	switch {
	case w.Status != "":
		if !refused(r, w.Status) {
			return fmt.Errorf("got %v, want %s", r, w.Status)
		}
		return nil
	case r.status != http.StatusOK && r.status != http.StatusPartialContent:
		return fmt.Errorf("got %v, want success", r)
	case w.Content != "":
		if got := contentOf(r.body); got != w.Content {
			return fmt.Errorf("got %s, which begin with %.60q; want %s", got, r.body, w.Content)
		}
		return nil
	case w.Setting != nil:
		return w.checkSetting(r)
	default:
		return w.checkFacts(r)
	}
}

func (w compatWant) checkSetting(r reply) error {
	var got api.Settings
	if err := json.Unmarshal(r.body, &got); err != nil {
		return err
	}
	isSet := func(s api.Setting) bool { return s.Name == w.Setting.Name && s.Value == w.Setting.Value && s.Set }
	if !slices.ContainsFunc(got.Settings, isSet) {
		return fmt.Errorf("%s is not set to %s", w.Setting.Name, w.Setting.Value)
	}
	return nil
}

func (w compatWant) checkFacts(r reply) error {
	got, err := responseFacts(r)
	if err != nil {
		return err
	}
	if w.olderReader {
		return compat.Check(w.Facts.WithFieldsOf(got, w.mentions), got)
	}
	return compat.Check(w.Facts, got)
}

// responseFacts lists the values in the body or, for a HEAD response, the headers that describe the object.
func responseFacts(r reply) (compat.Inventory, error) {
	if r.status != http.StatusOK {
		return nil, fmt.Errorf("got %v, want 200", r)
	}
	if len(r.body) > 0 {
		return compat.Document(r.body)
	}
	facts := compat.Inventory{}
	for name := range r.header {
		for _, prefix := range []string{"Etag", "Last-Modified", "Content-", "X-Amz-Meta-", "X-Amz-Server-Side-", "X-Amz-Object-Lock-", "X-Amz-Storage-Class"} {
			if strings.HasPrefix(name, prefix) {
				facts.Addf("%s: %s", name, r.header.Get(name))
			}
		}
	}
	return facts, nil
}
