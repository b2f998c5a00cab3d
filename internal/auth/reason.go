package auth

import (
	"errors"
	"fmt"

	"github.com/ais/ais"
)

// Reason says why a request was refused, for front doors that must name it in their dialect. It is
// the cause inside the *ais.Error, so both ReasonOf(err) and errors.Is(err, SignatureMismatch) work.
type Reason uint8

const (
	NoReason              Reason = 0
	AccessDenied          Reason = 1  // none of the below
	SignatureMismatch     Reason = 2  // the signature computed here is another
	UnknownAccessKey      Reason = 3  // no such access key
	ClockSkew             Reason = 4  // signed too far from the time here
	MalformedHeader       Reason = 5  // the Authorization header cannot be read, or its scope is not ours
	MalformedQuery        Reason = 6  // the X-Amz- parameters cannot be read, or their scope is not ours
	MissingSecurityHeader Reason = 7  // a header that signing needs is absent: the date, the payload hash
	UnsignedHeader        Reason = 8  // host or an x-amz- header is there but not signed
	ExpiredPresign        Reason = 9  // the presigned URL's time is over
	EarlyPresign          Reason = 10 // the presigned URL's time has not come
	SeveralMechanisms     Reason = 11 // credentials in more than one place
	UnsupportedMechanism  Reason = 12 // SigV2, SigV4A, Basic and whatever else
	UnsupportedPayload    Reason = 13 // x-amz-content-sha256 has a value that is not taken here
	// 14 was temporary credentials, when there were none.
	InvalidToken  Reason = 15 // bearer token: malformed or wrongly signed
	ExpiredToken  Reason = 16 // bearer token: time is over
	InvalidTicket Reason = 17 // ticket: malformed, wrongly signed, or for another request
	ExpiredTicket Reason = 18 // ticket: time is over
	InvalidURI    Reason = 19 // a '%' without two hexadecimal digits in path or query

	PayloadMismatch        Reason = 20 // the body has another SHA-256 than was signed
	IncompleteBody         Reason = 21 // the body ends before its declared length
	OverlongBody           Reason = 22 // the body goes on after its declared length
	MissingLength          Reason = 23 // aws-chunked without x-amz-decoded-content-length
	MalformedChunk         Reason = 24 // the framing of an aws-chunked body is broken
	ChunkSignatureMismatch Reason = 25 // a chunk, or the trailer, has another signature
	MalformedTrailer       Reason = 26 // trailers that cannot be read, or are not those announced

	MalformedForm Reason = 27 // the fields that say who signed a form cannot be read, or their scope is not ours
	UnknownScheme Reason = 29 // the Authorization header has a scheme that nobody knows, or none
	// UnsignedStream: chunks are signed, and the request is not.
	UnsignedStream Reason = 30
)

// Error makes a Reason usable as the cause of an error.
func (r Reason) Error() string {
	switch r {
	case NoReason:
		return "no reason"
	case AccessDenied:
		return "access denied"
	case SignatureMismatch:
		return "signature mismatch"
	case UnknownAccessKey:
		return "unknown access key"
	case ClockSkew:
		return "clock skew"
	case MalformedHeader:
		return "malformed authorization header"
	case MalformedQuery:
		return "malformed authorization query"
	case MissingSecurityHeader:
		return "missing security header"
	case UnsignedHeader:
		return "unsigned header"
	case ExpiredPresign:
		return "presigned request expired"
	case EarlyPresign:
		return "presigned request not valid yet"
	case SeveralMechanisms:
		return "several mechanisms"
	case UnsupportedMechanism:
		return "unsupported mechanism"
	case UnsupportedPayload:
		return "unsupported payload mode"
	case InvalidToken:
		return "invalid token"
	case ExpiredToken:
		return "expired token"
	case InvalidTicket:
		return "invalid ticket"
	case ExpiredTicket:
		return "expired ticket"
	case InvalidURI:
		return "invalid URI"
	case PayloadMismatch:
		return "payload mismatch"
	case IncompleteBody:
		return "incomplete body"
	case OverlongBody:
		return "overlong body"
	case MissingLength:
		return "missing decoded length"
	case MalformedChunk:
		return "malformed chunk"
	case ChunkSignatureMismatch:
		return "chunk signature mismatch"
	case MalformedTrailer:
		return "malformed trailer"
	case MalformedForm:
		return "malformed form"
	case UnknownScheme:
		return "unknown scheme"
	case UnsignedStream:
		return "signed chunks without a signature"
	}
	return fmt.Sprintf("Reason(%d)", uint8(r))
}

// kind says which of the system's error kinds a reason is.
func (r Reason) kind() (ais.Kind, ais.Noun) {
	switch r {
	case MalformedHeader, MalformedQuery, MissingSecurityHeader, SeveralMechanisms, UnsupportedMechanism,
		UnsupportedPayload, InvalidURI, MalformedForm, UnknownScheme, UnsignedStream:
		return ais.Invalid, ""
	case UnknownAccessKey:
		return ais.Denied, ais.NounKey
	case PayloadMismatch, IncompleteBody, OverlongBody, MissingLength, MalformedChunk, MalformedTrailer:
		return ais.Invalid, ais.NounBody
	}
	return ais.Denied, ""
}

// ReasonOf is the reason inside err, or NoReason if this package did not refuse.
func ReasonOf(err error) Reason {
	if r, ok := errors.AsType[Reason](err); ok {
		return r
	}
	return NoReason
}

// refuse makes the error of a refusal; the message is for the person who asked.
func refuse(r Reason, format string, args ...any) error {
	message := format
	if len(args) > 0 {
		message = fmt.Sprintf(format, args...)
	}
	kind, noun := r.kind()
	return &ais.Error{Kind: kind, Noun: noun, Message: message, Err: r}
}

// detailed is a reason with what it is about.
type detailed struct {
	Reason
	details []ais.Pair
}

func (d *detailed) Unwrap() error { return d.Reason }

// DetailsOf gives what a refusal is about beside its message, by the names that S3 has for it: the access key, the headers
// that were not signed.
func DetailsOf(err error) []ais.Pair {
	if d, ok := errors.AsType[*detailed](err); ok {
		return d.details
	}
	return nil
}

// refuseWith is refuse with details: names and values in turn.
func refuseWith(r Reason, details []string, format string, args ...any) error {
	d := &detailed{Reason: r}
	for i := 0; i+1 < len(details); i += 2 {
		d.details = append(d.details, ais.Pair{Name: details[i], Value: details[i+1]})
	}
	err := refuse(r, format, args...)
	if e, ok := errors.AsType[*ais.Error](err); ok {
		e.Err = d
	}
	return err
}
