package serverimport

import (
	"fmt"
	"iter"
	"strings"
	"testing"

	"github.com/ais/ais/cmap/control"
)

func TestSettingsLoseNothingSilently(t *testing.T) {
	t.Parallel()
	rule := func(content string) string {
		return "<LifecycleConfiguration><Rule><ID>r</ID><Status>Enabled</Status>" + content + "</Rule></LifecycleConfiguration>"
	}
	event := func(content string) string {
		return "<NotificationConfiguration><QueueConfiguration>" + content + "</QueueConfiguration></NotificationConfiguration>"
	}
	const days = "<Expiration><Days>3</Days></Expiration>"
	for _, c := range []struct {
		setting          Setting
		text, kept, note string // kept is a part of the result, or "" for none
	}{
		{Lifecycle, rule("<Filter><And><Prefix>a</Prefix></And></Filter>" + days), "<Filter><Prefix>a</Prefix></Filter>", ""},
		{Lifecycle, rule("<Prefix>a</Prefix><Filter><Prefix></Prefix></Filter>" + days), "<Filter><Prefix>a</Prefix></Filter>", ""},
		{Lifecycle, rule("<Prefix>a</Prefix><Filter><Prefix>b</Prefix></Filter>" + days), "", "several filters"},
		{Lifecycle, rule("<Filter><Suffix>.tmp</Suffix></Filter>" + days), "", "Filter/Suffix"},
		{Lifecycle, rule("<Filter><Unversioned/></Filter>" + days), "", "Filter/Unversioned"},
		{Lifecycle, rule("<Expiration><Days>3</Days><ExpiredObjectAllVersions>true</ExpiredObjectAllVersions></Expiration>"), days, "ExpiredObjectAllVersions"},
		{Lifecycle, rule("<Transition><Days>1</Days><StorageClass>COLD</StorageClass></Transition>" + days), days, "Transition"},
		{Lifecycle, rule("<DelMarkerExpiration><Days>1</Days></DelMarkerExpiration>"), "", "DelMarkerExpiration"},
		{Lifecycle, "<Lifecycle", "", "not imported"},
		{Notification, event("<Queue>arn:minio:sqs::hook:webhook</Queue><Event>s3:ObjectCreated:*</Event><Event>s3:Scanner:BigPrefix</Event>"), "ObjectCreated", "s3:Scanner:BigPrefix"},
		{Notification, event("<Queue>arn:minio:sqs::db:postgresql</Queue><Event>s3:ObjectCreated:*</Event>"), "", "db:postgresql"},
		{Versioning, "<VersioningConfiguration><Status>Enabled</Status><ExcludeFolders>true</ExcludeFolders></VersioningConfiguration>", "", "ExcludeFolders"},
		{Encryption, "<C><Rule><ApplyServerSideEncryptionByDefault><SSEAlgorithm>aws:kms</SSEAlgorithm></ApplyServerSideEncryptionByDefault></Rule></C>", "AES256", "KMS"},
		{Replication, "<ReplicationConfiguration/>", "", "not imported"},
		{Quota, `{"quota":5,"quotatype":"fifo"}`, "", "fifo"},
	} {
		s := translate(&Bucket{Name: "b", Settings: map[Setting][]byte{c.setting: []byte(c.text)}}, true, map[control.Name]string{control.NotifyWebhooks: "hook=http://example.test"})
		got, notes := string(s.documents[c.setting]), fmt.Sprint(s.notes)
		if !strings.Contains(got, c.kept) || (got == "") != (c.kept == "") || !strings.Contains(notes, c.note) || (len(s.notes) == 0) != (c.note == "") {
			t.Errorf("%s: got %q with the notes %s, want %q and %q", c.text, got, notes, c.kept, c.note)
		}
	}
}

func TestComparisonFindsEveryDifferenceInAnyOrder(t *testing.T) {
	t.Parallel()
	list := func(all ...version) iter.Seq2[version, error] {
		return func(yield func(version, error) bool) {
			for _, v := range all {
				if !yield(v, nil) {
					return
				}
			}
		}
	}
	folder, page, marker := version{key: "docs/a"}, version{key: "docs.html", size: 1}, version{key: "x", marker: true}
	if got, err := differences(list(folder, page, marker), list(page, folder, marker)); len(got) > 0 || err != nil {
		t.Errorf("equal listings: got %q and %v", got, err)
	}
	got, _ := differences(list(page, marker, marker), list(page, folder, marker))
	if len(got) != 2 || !strings.Contains(got[0], "not at the source") || !strings.Contains(got[1], "missing here") {
		t.Errorf("got %q, want a surplus object and a missing marker", got)
	}
}
