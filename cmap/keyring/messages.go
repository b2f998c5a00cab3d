package keyring

//go:generate ../../.ci/tool msgp -io=false -tests=false -unexported

// report is what a node says of its secret and its keys. Keys are given by their keyID.
type report struct {
	Fingerprint []byte   `msg:"fingerprint"` // of its current secret
	Missing     []uint32 `msg:"missing"`     // keys that it cannot open
	Stale       []uint32 `msg:"stale"`       // keys that it has, but that its current secret does not open
	KMSOutage   string   `msg:"kms_outage"`  // see kms.Keys.Outage
	KMSNotes    []string `msg:"kms_notes"`
}
