package rpc

import (
	"bytes"
	"encoding/gob"
	"encoding/json"

	"github.com/ais/ais"
)

// Codec encodes messages by their Go types. None is no bytes in every codec.
type Codec uint8

// The codecs.
const (
	Msgp Codec = iota // the messages have generated msgp methods
	JSON
	Gob // each message is a stream of its own, which names the Go types in it
)

// Layout is a hand-written encoding of one message. Its errors keep their kinds, except that of a malformed reply.
type Layout[T any] struct {
	Encode func(T) ([]byte, error)
	Decode func([]byte) (T, error)
}

// Binary returns the layout of a message that is encoded by appending to a slice.
func Binary[T any](appendTo func(T, []byte) []byte, decode func([]byte) (T, error)) Layout[T] {
	return Layout[T]{Encode: func(message T) ([]byte, error) { return appendTo(message, nil), nil }, Decode: decode}
}

// Bytes returns the layout of a message that is sent as it is, without a copy.
func Bytes() Layout[[]byte] {
	same := func(b []byte) ([]byte, error) { return b, nil }
	return Layout[[]byte]{Encode: same, Decode: same}
}

func (l Layout[T]) encode(c Codec, message T) ([]byte, error) {
	if l.Encode != nil {
		return l.Encode(message)
	}
	escaping := message // only this branch allocates
	b, err := c.encode(&escaping)
	if err != nil {
		return nil, ais.Errorf(ais.Internal, "encode %T: %w", &escaping, err)
	}
	return b, nil
}

func (l Layout[T]) decode(c Codec, b []byte) (T, error) {
	if l.Decode != nil {
		return l.Decode(b)
	}
	var message T
	if err := c.decode(b, &message); err != nil {
		return message, ais.Errorf(ais.Invalid, "%w", err)
	}
	return message, nil
}

// generated is what msgp generates for a message.
type generated interface {
	MarshalMsg([]byte) ([]byte, error)
	UnmarshalMsg([]byte) ([]byte, error)
}

func (c Codec) encode(message any) ([]byte, error) {
	switch _, empty := message.(*None); {
	case empty:
		return nil, nil
	case c == JSON:
		return json.Marshal(message)
	case c == Gob:
		var b bytes.Buffer
		err := gob.NewEncoder(&b).Encode(message)
		return b.Bytes(), err
	}
	return message.(generated).MarshalMsg(nil)
}

func (c Codec) decode(b []byte, message any) error {
	switch _, empty := message.(*None); {
	case empty:
		return nil
	case c == JSON:
		return json.Unmarshal(b, message)
	case c == Gob:
		return gob.NewDecoder(bytes.NewReader(b)).Decode(message)
	}
	_, err := message.(generated).UnmarshalMsg(b)
	return err
}
