// Package wiretime turns the stored times, which are Unix milliseconds, into those of the REST API.
package wiretime
