package postform

import (
	"errors"
	"io"
	"mime"
	"mime/multipart"
	"strings"

	"github.com/ais/ais"
)

// FieldsMax is how long all fields before the file may be, in bytes, as with AWS.
const FieldsMax = 20 << 10

// framing is what boundaries and headers of parts may take beside the fields, in bytes, and what is read ahead.
const framing = 20 << 10

// ReadMax is how much of the body Read takes at most, in bytes.
const ReadMax = FieldsMax + framing

// Fault is why a body is no form that can be stored. It is the cause in the error of Read.
type Fault uint8

const (
	NotForm   Fault = iota // it does not say that it is one
	Malformed              // it is no multipart/form-data
	TooLong                // the fields are too long
	NoFile                 // there is no file in it
)

func (f Fault) Error() string {
	return [...]string{"not multipart/form-data", "malformed multipart/form-data", "fields too long", "no file"}[f]
}

// Form is the fields of a form, and its file.
type Form struct {
	Fields   []ais.Pair // before the file, in their order, names as they were sent
	FileName string     // as the browser calls the file; "" if it does not say
	File     io.Reader  // its bytes; ends in io.EOF where the file ends, in io.ErrUnexpectedEOF where the body ends before
}

// Read reads the fields of a form whose Content-Type is given. An error of the client has a Fault; what reading body gave
// is passed on.
func Read(contentType string, body io.Reader) (*Form, error) {
	kind, parameters, err := mime.ParseMediaType(contentType)
	if kind != "multipart/form-data" {
		return nil, fault(NotForm, err)
	}
	if err != nil || parameters["boundary"] == "" {
		return nil, fault(Malformed, err)
	}
	source := &bounded{from: body, left: ReadMax}
	parts, form, size := multipart.NewReader(source, parameters["boundary"]), new(Form), 0
	for {
		part, err := parts.NextRawPart()
		if err != nil {
			return nil, source.fault(err)
		}
		name := part.FormName()
		if strings.EqualFold(name, "file") {
			form.FileName, form.File = part.FileName(), part
			source.left = -1
			return form, nil
		}
		value, err := io.ReadAll(io.LimitReader(part, int64(FieldsMax-size)+1))
		if err != nil {
			return nil, source.fault(err)
		}
		if size += len(name) + len(value); size > FieldsMax {
			return nil, fault(TooLong, nil)
		}
		form.Fields = append(form.Fields, ais.Pair{Name: name, Value: string(value)})
	}
}

func fault(f Fault, err error) error {
	return ais.NounErrorf(ais.Invalid, ais.NounBody, "form: %w", errors.Join(f, err))
}

// Field is the value of a field, whatever the case of its name; false if there is none.
func (f *Form) Field(name string) (string, bool) {
	for i := range f.Fields {
		if strings.EqualFold(f.Fields[i].Name, name) {
			return f.Fields[i].Value, true
		}
	}
	return "", false
}

// Key is the name of the object: the field "key", in which ${filename} stands for what the browser calls the file.
func (f *Form) Key() string {
	key, _ := f.Field("key")
	return strings.ReplaceAll(key, "${filename}", f.FileName)
}

// bounded reads so much and no more, until left is -1.
type bounded struct {
	from io.Reader
	left int
	err  error // of from
}

func (b *bounded) Read(p []byte) (int, error) {
	if b.left == 0 {
		return 0, fault(TooLong, nil)
	}
	if b.left > 0 && len(p) > b.left {
		p = p[:b.left]
	}
	n, err := b.from.Read(p)
	if b.left > 0 {
		b.left -= n
	}
	if err != nil && err != io.EOF {
		b.err = err
	}
	return n, err
}

// fault says whose mistake it is that the fields cannot be read.
func (b *bounded) fault(err error) error {
	switch {
	case b.err != nil:
		return b.err
	case b.left == 0:
		return fault(TooLong, nil)
	case errors.Is(err, io.EOF) && !errors.Is(err, io.ErrUnexpectedEOF):
		return fault(NoFile, nil)
	}
	return fault(Malformed, err)
}
