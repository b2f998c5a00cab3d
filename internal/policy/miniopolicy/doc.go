// Package miniopolicy translates the policies of MinIO into those of ais.
//
// A translation never grants more than MinIO would. Where the two differ it grants less, and reports the loss.
// The package is pure.
package miniopolicy
