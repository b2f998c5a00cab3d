package keyring

import (
	"maps"
	"slices"
)

func (r *Ring) usesKMS() bool { return r.config.KMS != nil && r.config.KMS.InUse() }

// kmsFindings has one finding for each text, however many nodes report it. A refused key is only a note, because it
// may have been revoked on purpose.
func (s survey) kmsFindings() (all []Finding) {
	outages := map[string][]string{}
	notes := map[string][]string{}
	for _, a := range s.answers {
		if a.report == nil {
			continue
		}
		node := "node " + a.node.ID.String()
		if cause := a.report.KMSOutage; cause != "" {
			outages[cause] = append(outages[cause], node)
		}
		for _, note := range a.report.KMSNotes {
			notes[note] = append(notes[note], node)
		}
	}
	for _, cause := range slices.Sorted(maps.Keys(outages)) {
		text := named(outages[cause]) + " cannot use Vault, so SSE-KMS objects get 503 once their cached keys expire: " + cause
		all = append(all, Finding{Kind: KMSOutage, Text: text})
	}
	for _, note := range slices.Sorted(maps.Keys(notes)) {
		all = append(all, Finding{Kind: KMSNote, Text: "on " + named(notes[note]) + ", " + note})
	}
	return all
}
