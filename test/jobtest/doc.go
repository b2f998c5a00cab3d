// Package jobtest runs a kind of job in a test, without a scheduler or a runner.
package jobtest
