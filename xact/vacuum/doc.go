// Package vacuum is the job that reclaims the space of deleted and overwritten objects.
package vacuum
