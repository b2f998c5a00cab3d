package iam

import (
	"errors"
	"fmt"
	"net/http"

	"github.com/ais/ais"
)

// code is an error code of IAM.
type code string

const (
	accessDenied       code = "AccessDenied"
	alreadyExists      code = "EntityAlreadyExists"
	concurrentChange   code = "ConcurrentModification"
	deleteConflict     code = "DeleteConflict"
	invalidAction      code = "InvalidAction"
	limitExceeded      code = "LimitExceeded"
	malformedDocument  code = "MalformedPolicyDocument"
	noSuchEntity       code = "NoSuchEntity"
	serviceFailure     code = "ServiceFailure"
	serviceUnavailable code = "ServiceUnavailable"
	unmodifiable       code = "UnmodifiableEntity"
	validationError    code = "ValidationError"
)

func (c code) status() int {
	switch c {
	case accessDenied:
		return http.StatusForbidden
	case noSuchEntity:
		return http.StatusNotFound
	case alreadyExists, concurrentChange, deleteConflict, limitExceeded:
		return http.StatusConflict
	case serviceFailure:
		return http.StatusInternalServerError
	case serviceUnavailable:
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

// ifPrecondition gives the code to an error of kind Precondition, whose meaning depends on the action.
func (c code) ifPrecondition(err error) error {
	if ais.IsKind(err, ais.Precondition) {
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
	case ais.NotFound:
		return noSuchEntity
	case ais.Exists:
		return alreadyExists
	case ais.Invalid:
		if ais.NounOf(err) == ais.NounPolicy {
			return malformedDocument
		}
		return validationError
	case ais.Precondition:
		return unmodifiable
	case ais.Exhausted:
		return limitExceeded
	case ais.Unavailable, ais.StaleMap, ais.Canceled:
		return serviceUnavailable
	}
	return serviceFailure
}
