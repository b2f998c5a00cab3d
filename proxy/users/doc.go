// Package users resolves the users, groups, access keys and policies of the control state for requests.
//
// A Directory parses policies and unseals secrets once after each change. Lookups take no lock.
package users
