package restapi

import (
	"fmt"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/proxy/gate"
)

// setUndo gives b the period of undo in text, which may be nil. It returns warnings for the client.
func setUndo(caller *gate.Caller, b *ais.Bucket, text *string) (warnings []string, _ error) {
	if text == nil {
		return nil, nil
	}
	period, err := control.ParseUndo(*text)
	if err != nil || period == b.Undo() {
		return nil, err
	}
	switch {
	case period == 0:
		warnings = append(warnings, fmt.Sprintf("bucket %s still has versioning, and its noncurrent versions are no longer freed by undo", b.Name))
	case b.Undo() == 0 && b.Versioning != ais.VersioningOff:
		warnings = append(warnings, fmt.Sprintf("the existing noncurrent versions of bucket %s will be freed after %s, even if a lifecycle rule keeps them longer", b.Name, control.FormatUndo(period)))
	}
	*b = caller.WithUndo(b, period)
	return warnings, nil
}

// checkErase refuses a delete that asks to erase, and could not.
func checkErase(r *objectRequest) error {
	switch {
	case !r.erase:
		return nil
	case r.version == nil:
		return ais.Errorf(ais.Invalid, "erase needs a version")
	}
	return r.who.caller.Admin()
}
