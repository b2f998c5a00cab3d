package s3

import (
	"strings"

	"github.com/ais/ais"
)

const headerOptionalAttributes = "X-Amz-Optional-Object-Attributes"

// listedArchives holds the archive states of a page's entries. It is nil unless the client asked for RestoreStatus.
type listedArchives map[*ais.ListEntry]*ais.Archive

// listPage returns a page of objects or versions, and sets r.archives.
func listPage(r *request, q *ais.ListRequest) (*ais.ListPage, error) {
	q.CopiesOnly = r.args.GetBool("cached")
	if !r.hasHeader(headerOptionalAttributes) {
		return r.caller.List(q)
	}
	for name := range strings.SplitSeq(r.header(headerOptionalAttributes), ",") {
		if strings.TrimSpace(name) != "RestoreStatus" {
			return nil, failArgument("Invalid attribute name specified.", "x-amz-optional-object-attributes", name)
		}
	}
	page, states, err := r.caller.ListWithArchives(q)
	r.archives = listedArchives{}
	for i, a := range states {
		r.archives[&page.Entries[i]] = a
	}
	return page, err
}

// appendRestoreStatus reports what setRestore reports in a header.
func (l listedArchives) appendRestoreStatus(b []byte, e *ais.ListEntry) []byte {
	a := l[e]
	if a == nil || a.State != ais.ArchiveRestoring && (a.IsStub() || a.ExpiryUnix == 0) {
		return b
	}
	b = appendBoolElement(appendOpen(b, "RestoreStatus"), "IsRestoreInProgress", a.IsStub())
	if !a.IsStub() {
		b = appendTimeElement(b, "RestoreExpiryDate", a.ExpiryUnix*1000)
	}
	return appendClose(b, "RestoreStatus")
}
