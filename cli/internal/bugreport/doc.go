// Package bugreport collects the state of a cluster into one archive without secrets.
//
// It calls only routes that return no credentials, and leaves out users, keys, remotes and the audit logs. A URL can
// itself be a credential, as those of webhooks often are, so every URL is cut down to its scheme and host.
//
// What cannot be read is listed in the archive. All parts but buckets and jobs are served without a quorum.
package bugreport
