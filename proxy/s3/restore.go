package s3

import (
	"encoding/xml"
	"slices"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/lifecycle/archivestate"
)

const headerRestore = "X-Amz-Restore"

// restoreDocument is the part of a RestoreRequest that asks for a restore. The tier has no effect.
type restoreDocument struct {
	XMLName     xml.Name `xml:"RestoreRequest"`
	Days        *int64   `xml:"Days"`
	Tier        string   `xml:"Tier"`
	JobTier     string   `xml:"GlacierJobParameters>Tier"`
	Type        string   `xml:"Type"`
	Description string   `xml:"Description"`
}

func (r *request) restoreObject() error {
	v, err := r.readVersion()
	if err != nil {
		return err
	}
	want, err := r.readDigests()
	if err != nil {
		return err
	}
	document, err := r.readDocument(smallBodyMax, want)
	if err != nil {
		return err
	}
	if len(document) == 0 {
		return fail(codeMissingRequestBody)
	}
	var d restoreDocument
	if err := parseXML(document, &d); err != nil {
		return err
	}
	tiers := []string{"", "Standard", "Bulk", "Expedited"}
	switch {
	case d.Type != "":
		return notImplemented("element", "Type")
	case !slices.Contains(tiers, d.Tier) || !slices.Contains(tiers, d.JobTier):
		return malformedXML("Tier must be Standard, Bulk or Expedited")
	case d.Days == nil:
		return malformedXML("Days is missing")
	case *d.Days < 1 || *d.Days > archivestate.DaysMax:
		return failArgument("Days must be between 1 and "+itoa(archivestate.DaysMax)+".", "Days", itoa(*d.Days))
	}
	o, before, err := r.caller.Restore(r.on(v), uint32(*d.Days))
	if err == nil && before == ais.ArchiveRestoring {
		return fail(codeRestoreInProgress)
	}
	if err == nil && o.Attributes.Archive.IsStub() {
		r.ctx.SetStatusCode(fasthttp.StatusAccepted)
	}
	return r.amended(o, v, err)
}

// setRestore reports the restore of a version that has an archive state.
func (r *request) setRestore(o *ais.Object) {
	switch a := o.Attributes.Archive; {
	case a.State == ais.ArchiveRestoring:
		r.set(headerRestore, `ongoing-request="true"`)
	case !a.IsStub() && a.ExpiryUnix != 0:
		r.setBytes(headerRestore, append(appendHTTPTime([]byte(`ongoing-request="false", expiry-date="`), a.ExpiryUnix), '"'))
	}
}
