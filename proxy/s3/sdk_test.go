package s3

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	awss3 "github.com/aws/aws-sdk-go-v2/service/s3"
	smithyauth "github.com/aws/smithy-go/auth"
	"github.com/aws/smithy-go/middleware"
	smithyhttp "github.com/aws/smithy-go/transport/http"
)

// An SDK input is implemented (testdata/sdk-inputs.txt), ignored or refused (both in docs/reference/s3.md).
var (
	ignoredInputs = strings.Fields(`RequestPayer MFA Token ConfirmRemoveSelfBucketAccess SkipDestinationValidation AnnotationDirective
DisplayName Tier RestoreRequest.Description`)
	refusedInputs = strings.Fields(`WriteOffsetBytes ObjectLockEventHold ObjectLockEventHoldDurationDays ObjectLockEventHoldDurationYears
EventHold EventHoldDuration DefaultEventHold BucketNamespace CreateBucketConfiguration.Location CreateBucketConfiguration.Bucket
LoggingEnabled EventBridgeConfiguration RestoreRequest.Type SelectParameters OutputLocation`)
)

// leaves returns the paths of all fields of an input.
func leaves(t reflect.Type) (paths []string) {
	for t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice {
		t = t.Elem()
	}
	if t.Kind() != reflect.Struct {
		return nil
	}
	for f := range t.Fields() {
		if !f.IsExported() {
			continue
		}
		nested := leaves(f.Type)
		if nested == nil {
			paths = append(paths, f.Name)
		}
		for _, path := range nested {
			paths = append(paths, f.Name+"."+path)
		}
	}
	return paths
}

// setLeaf gives the field at a path some value, if there is such a field.
func setLeaf(v reflect.Value, path, text string) {
	switch v.Kind() {
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		setLeaf(v.Elem(), path, text)
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		setLeaf(v.Index(0), path, text)
	case reflect.Struct:
		name, rest, _ := strings.Cut(path, ".")
		if at, ok := v.Addr().Interface().(*time.Time); ok {
			*at = time.Now()
		}
		setLeaf(v.FieldByName(name), rest, text)
	case reflect.String:
		if values := v.MethodByName("Values"); values.IsValid() {
			text = values.Call(nil)[0].Index(0).String()
		}
		v.SetString(text)
	case reflect.Bool:
		v.SetBool(true)
	case reflect.Int32, reflect.Int64:
		v.SetInt(1)
	case reflect.Map:
		v.Set(reflect.ValueOf(map[string]string{"name": text}))
	case reflect.Interface:
		if body, ok := v.Addr().Interface().(*io.Reader); ok {
			*body = strings.NewReader("1")
		}
	}
}

// plainSignature keeps the SDK from asking for a directory bucket's session first.
type plainSignature struct{}

func (plainSignature) ResolveAuthSchemes(context.Context, *awss3.AuthResolverParameters) ([]*smithyauth.Option, error) {
	o := &smithyauth.Option{SchemeID: smithyauth.SchemeIDSigV4}
	smithyhttp.SetSigV4SigningName(&o.SignerProperties, "s3")
	smithyhttp.SetSigV4SigningRegion(&o.SignerProperties, DefaultRegion)
	return []*smithyauth.Option{o}, nil
}

// invoke calls an SDK operation with the fields that address it and one more. It returns the exchange.
func (w *world) invoke(m reflect.Method, leaf string) (sent *http.Request, status int, err error) {
	in := reflect.New(m.Type.In(2).Elem())
	setLeaf(in.Elem(), leaf, "1")
	for path, text := range map[string]string{"Bucket": "bucket", "Key": "key", "CopySource": "bucket/key", "UploadId": "1", "Body": "", "RequestRoute": "1"} {
		setLeaf(in.Elem(), path, text)
	}
	if strings.Contains(m.Name, "Part") {
		setLeaf(in.Elem(), "PartNumber", "")
	}
	options := func(o *awss3.Options) {
		if m.Name == "ListDirectoryBuckets" {
			o.AuthSchemeResolver = plainSignature{}
		}
		next := o.HTTPClient
		o.HTTPClient = smithyhttp.ClientDoFunc(func(r *http.Request) (*http.Response, error) {
			r.Host, r.URL.Host = cmp.Or(r.Host, r.URL.Host), w.addr // one operation puts a prefix before the host
			resp, err := next.Do(r)
			if sent = r; err == nil {
				status = resp.StatusCode
			}
			return resp, err
		})
		o.APIOptions = append(o.APIOptions, func(s *middleware.Stack) error {
			_, _ = s.Initialize.Remove("OperationInputValidation") // not every operation has it
			return nil
		})
	}
	out := m.Func.Call([]reflect.Value{reflect.ValueOf(w.client), reflect.ValueOf(w.Context()), in, reflect.ValueOf(options)})
	err, _ = out[1].Interface().(error)
	if got, ok := out[0].Interface().(*awss3.GetObjectOutput); ok && got != nil {
		_ = got.Body.Close()
	}
	return sent, status, err
}

// state describes everything that a refused request must leave alone.
func (w *world) state() string {
	b, err := w.buckets.Bucket("bucket")
	if err != nil {
		return err.Error()
	}
	o, err := w.store.Stat(w.Context(), b, "key", nil)
	return fmt.Sprint(b, o, err, w.do("GET", "/bucket?uploads", "").body)
}

func (w *world) wantRefused(m reflect.Method, leaf string) {
	w.put("bucket", "key", "precious")
	before := w.state()
	if _, status, err := w.invoke(m, leaf); status != 501 {
		w.Errorf("%s %s: got %d (%v), want 501", m.Name, leaf, status, err)
	}
	if after := w.state(); after != before {
		w.Errorf("%s %s changed %s to %s", m.Name, leaf, before, after)
	}
}

// TestEverySDKInput sends each field of each SDK operation. An SDK upgrade that adds one fails here until it is classified.
func TestEverySDKInput(t *testing.T) {
	page, err := os.ReadFile("../../docs/reference/s3.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range slices.Concat(ignoredInputs, refusedInputs) {
		if !bytes.Contains(page, []byte("`"+name+"`")) {
			t.Errorf("docs/reference/s3.md does not list %s", name)
		}
	}
	among := func(names []string, leaf string) bool {
		return slices.ContainsFunc(names, func(name string) bool { return strings.Contains("."+leaf+".", "."+name+".") })
	}
	w := newWorld(t)
	var implemented strings.Builder
	for m := range reflect.TypeOf(w.client).Methods() {
		if m.Type.NumIn() != 4 {
			continue
		}
		w.bucket("bucket")
		if !slices.ContainsFunc(operations[:], func(op operation) bool { return string(op.name) == strings.TrimSuffix(m.Name, "V2") && op.serve != nil }) {
			w.wantRefused(m, "")
			continue
		}
		implemented.WriteString(m.Name + ":")
		plain, _, _ := w.invoke(m, "")
		for _, leaf := range leaves(m.Type.In(2)) {
			if among(refusedInputs, leaf) {
				w.wantRefused(m, leaf)
				continue
			}
			sent, status, err := w.invoke(m, leaf)
			switchesOn := leaf == "AccelerateConfiguration.Status" || leaf == "VersioningConfiguration.MFADelete" // only "Enabled" is refused
			if status == 0 || status == 500 || (status == 501) != switchesOn || strings.Contains(fmt.Sprint(err), "is not allowed in") {
				t.Errorf("%s %s: got %d (%v)", m.Name, leaf, status, err)
				continue
			}
			if among(ignoredInputs, leaf) {
				continue
			}
			implemented.WriteString(" " + leaf)
			for name := range sent.Header {
				if _, read := newFields()[name]; !read && plain.Header[name] == nil && name != "X-Amz-Meta-Name" {
					t.Errorf("%s %s: no operation reads the header %s", m.Name, leaf, name)
				}
			}
		}
		implemented.WriteString("\n")
	}
	want, err := os.ReadFile("testdata/sdk-inputs.txt")
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(implemented.String()) {
		if !bytes.Contains(want, []byte(line)) {
			t.Errorf("review these inputs, then record them in testdata/sdk-inputs.txt:\n%s", line)
		}
	}
}
