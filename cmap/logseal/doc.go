// Package logseal encrypts the secrets in commands and snapshots on their way into a node's control log.
//
// It replaces each secret in the JSON by a token, and leaves all other bytes as they are:
//
//	{"key":{"access_key":"root","secret":"hunter22","root":true}}
//	{"key":{"access_key":"root","secret":"AISSEALED001eyJrZXlzIjpb...","root":true}}
//
// So Open gives Raft exactly what it has written, and the other nodes never see a token. A sealed command is still a
// command, and a sealed snapshot a snapshot. A program without the cluster secret can replay the log, and write the
// resulting state to a new one: the tokens travel in place of the secrets. Such a state must never serve.
//
//	token = "AISSEALED001" + base64 of {"keys":[wrapped, ...],"value":sealed}
//
// Package seal defines both terms. The value is the secret as a JSON string, sealed for the purpose "control log". The
// keys are the log's random key, wrapped with each cluster secret that opens it. All tokens of a log have the same keys.
// A token as a whole is valid base64, so it also fits the fields that hold bytes.
//
// The package has no goroutines, and writes nothing to disk.
package logseal
