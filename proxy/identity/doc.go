// Package identity signs in the users of OpenID Connect providers and LDAP directories.
//
//	ID token, code, device code or password ── the provider ──▶ name and claims
//	                                                                 │ no rule matches: refused
//	        temporary credentials ◀── sealed, with the login's key ── control.Login
//
// Only a sign-in contacts a provider. Requests are verified from the session token and the control state, so they work
// on every node and while the provider is down. Package users turns a login into policies.
//
// Service.Run is the only goroutine. On the primary it looks up the signed-in users of directories again. A node keeps
// only the providers' metadata and public keys in memory; a sign-in may begin on one node and end on another.
package identity
