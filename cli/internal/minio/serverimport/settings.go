package serverimport

import (
	"bytes"
	"encoding/json"
	"encoding/xml"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/policy/miniopolicy"
)

// settings are the settings of a bucket, translated for ais.
type settings struct {
	// documents has nil for one that the source lacks, and nothing for one that could not be read.
	documents  map[Setting][]byte
	versioning string // "Enabled", "Suspended" or ""
	lock       string
	quota      int64
	notes      notes

	bucket  string
	minio   bool
	config  map[control.Name]string
	current Setting // that is being translated
}

// translate is pure.
func translate(b *Bucket, minio bool, config map[control.Name]string) *settings {
	s := &settings{documents: map[Setting][]byte{}, bucket: b.Name, minio: minio, config: config}
	readers := map[Setting]func([]byte) ([]byte, error){
		Policy: s.readPolicy, Lifecycle: s.readLifecycle, Tagging: s.readTags, Versioning: s.readVersioning, ObjectLock: s.readLock,
		Encryption: s.readEncryption, Notification: s.readEvents, CORS: s.readCORS, Quota: s.readQuota,
		Replication: refusal("set it up again with 'ais bucket props BUCKET replicate=REMOTE/BUCKET'"),
		Website:     refusal("set it up again with PutBucketWebsite"),
	}
	for _, name := range slices.Sorted(maps.Keys(readers)) {
		s.current = name
		if why, unreadable := b.Unreadable[name]; unreadable {
			s.lose("not readable: %s", why)
			continue
		}
		s.documents[name] = nil
		if len(bytes.TrimSpace(b.Settings[name])) == 0 {
			continue
		}
		text, err := readers[name](b.Settings[name])
		if err != nil {
			s.lose("not imported: %v", err)
			continue
		}
		s.documents[name] = text
	}
	return s
}

func refusal(advice string) func([]byte) ([]byte, error) {
	return func([]byte) ([]byte, error) { return nil, errors.New(advice) }
}

func (s *settings) lose(format string, args ...any) {
	s.notes.add("bucket", s.bucket, "%s: %s", s.current, fmt.Sprintf(format, args...))
}

// carried lists the settings that the bucket gets.
func (s *settings) carried() []Setting {
	has := map[Setting]bool{Versioning: s.versioning != "", ObjectLock: s.lock != "", Quota: s.quota > 0}
	for name, text := range s.documents {
		has[name] = has[name] || text != nil
	}
	maps.DeleteFunc(has, func(_ Setting, set bool) bool { return !set })
	return append([]Setting{}, slices.Sorted(maps.Keys(has))...)
}

// element is any XML element.
type element struct {
	XMLName  xml.Name
	Text     string    `xml:",chardata"`
	Children []element `xml:",any"`
}

func (e *element) asksNothing() bool {
	text := strings.TrimSpace(e.Text)
	return (text == "" || text == "false") && !slices.ContainsFunc(e.Children, func(c element) bool { return !c.asksNothing() })
}

func policyOptions(config map[control.Name]string) miniopolicy.Options {
	return miniopolicy.Options{KnowsProxies: config[control.NetTrustedProxies] != ""}
}

func (s *settings) readPolicy(text []byte) ([]byte, error) {
	if !s.minio {
		return nil, errors.New("it depends on the users and public access blocks of the source")
	}
	translated, losses, err := miniopolicy.TranslateBucket(text, s.bucket, policyOptions(s.config))
	for _, loss := range losses {
		s.lose("%s", loss)
	}
	return translated, err
}

func (s *settings) readVersioning(text []byte) ([]byte, error) {
	var doc struct {
		Status string
		Others []element `xml:",any"`
	}
	if err := xml.Unmarshal(text, &doc); err != nil {
		return nil, err
	}
	s.versioning = doc.Status
	for _, e := range doc.Others {
		if !e.asksNothing() && strings.TrimSpace(e.Text) != "Disabled" {
			s.lose("%s is left out, so versioning applies to the whole bucket", e.XMLName.Local)
		}
	}
	return nil, nil
}

func (s *settings) readLock(text []byte) ([]byte, error) {
	var doc struct {
		ObjectLockEnabled string
		Default           struct {
			Mode        string
			Days, Years int
		} `xml:"Rule>DefaultRetention"`
	}
	if err := xml.Unmarshal(text, &doc); err != nil || doc.ObjectLockEnabled != "Enabled" {
		return nil, err
	}
	s.lock = ais.ObjectLock{}.String()
	period := fmt.Sprintf("%d days", doc.Default.Days)
	if doc.Default.Years != 0 {
		period = fmt.Sprintf("%d years", doc.Default.Years)
	}
	if doc.Default.Mode == "" {
		return nil, nil
	}
	lock, err := ais.ParseObjectLock(strings.ToLower(doc.Default.Mode) + " " + period)
	if err != nil {
		return nil, fmt.Errorf("its default retention: %w", err)
	}
	s.lock = lock.String()
	return nil, nil
}

func (s *settings) readEncryption(text []byte) ([]byte, error) {
	var doc struct {
		Algorithm string `xml:"Rule>ApplyServerSideEncryptionByDefault>SSEAlgorithm"`
		Key       string `xml:"Rule>ApplyServerSideEncryptionByDefault>KMSMasterKeyID"`
	}
	if err := xml.Unmarshal(text, &doc); err != nil || doc.Algorithm == "" {
		return nil, err
	}
	if doc.Algorithm != "AES256" {
		s.lose("the bucket gets SSE-S3 in place of the KMS key %q", doc.Key)
	}
	return []byte("<ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault><SSEAlgorithm>AES256</SSEAlgorithm>" +
		"</ApplyServerSideEncryptionByDefault></Rule></ServerSideEncryptionConfiguration>"), nil
}

func (s *settings) readTags(text []byte) ([]byte, error) {
	var doc struct {
		XMLName struct{}                      `xml:"Tagging"`
		Tags    []struct{ Key, Value string } `xml:"TagSet>Tag"`
	}
	if err := xml.Unmarshal(text, &doc); err != nil || len(doc.Tags) == 0 {
		return nil, err
	}
	return xml.Marshal(doc)
}

func (s *settings) readCORS(text []byte) ([]byte, error) {
	var doc struct {
		Rules []element `xml:"CORSRule"`
	}
	if err := xml.Unmarshal(text, &doc); err != nil || len(doc.Rules) == 0 {
		return nil, err
	}
	return text, nil
}

func (s *settings) readQuota(text []byte) ([]byte, error) {
	var doc struct {
		Quota, Size, Rate, Requests int64
		QuotaType                   string
	}
	if err := json.Unmarshal(text, &doc); err != nil {
		return nil, err
	}
	if doc.Rate > 0 || doc.Requests > 0 {
		s.lose("its limits on the rate are left out")
	}
	if doc.QuotaType != "" && doc.QuotaType != "hard" {
		return nil, fmt.Errorf("ais has no quota of the type %q", doc.QuotaType)
	}
	s.quota = doc.Quota
	if doc.Size > 0 {
		s.quota = doc.Size
	}
	return nil, nil
}
