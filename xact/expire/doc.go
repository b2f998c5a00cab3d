// Package expire is the job that applies lifecycle rules.
package expire
