package integration

import (
	"archive/zip"
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/ais/ais/internal/minioenvelope"
	"github.com/ais/ais/internal/policy/miniopolicy"
	"github.com/ais/ais/test/miniotest"
	"github.com/ais/ais/test/testsize"
)

const (
	ruleCasesPerSeed    = 125
	ruleRequestsPerCase = 12
)

// TestGeneratedRulesGrantNoMoreThanInMinIO sends the same requests to MinIO, and to an ais that has imported its rules.
// AIS_CASES is the number of callers, and AIS_SEED the first seed. Under odd seeds ais trusts the test as a proxy.
func TestGeneratedRulesGrantNoMoreThanInMinIO(t *testing.T) {
	t.Parallel()
	first := sizeOf("AIS_SEED", 1)
	for i := range max(1, sizeOf("AIS_CASES", testsize.Pick(250, 5000))/ruleCasesPerSeed) {
		t.Run(fmt.Sprint("seed=", first+i), func(t *testing.T) {
			r := startRuleRig(t, first+i)
			cases := r.defineCases()
			r.importUsers()
			for _, c := range cases {
				r.compare(c)
			}
			t.Logf("%d cases: both allow %d requests and refuse %d, and only MinIO allows %d", len(cases), r.allowed, r.refused, r.lost)
			t.Logf("%d users have created a bucket on both sides, and then lost their policy", r.creators)
			if r.creators == 0 {
				t.Error("no user has created a bucket")
			}
			if least := len(cases) * ruleRequestsPerCase / 10; r.allowed < least || r.refused < least {
				t.Error("the cases are too one-sided to show anything")
			}
		})
	}
}

// ruleRig is MinIO and ais with the same objects.
type ruleRig struct {
	ruleGenerator
	t           *testing.T
	importer    *importRig
	there, here fixtureClient // root in MinIO and in ais
	options     miniopolicy.Options

	files    map[string]map[string]any // of the import that defines the users in MinIO
	policies map[string]json.RawMessage
	notes    []importNote

	allowed, refused, lost int
	creators               int
}

// ruleCase is a caller.
type ruleCase struct {
	key, user string // "": anonymous
	// rules has the policies and states that apply, by the name that a note about them has.
	rules map[string]string
}

func startRuleRig(t *testing.T, seed int) *ruleRig {
	source := miniotest.Start(t)
	f := startFleet(t, 1)
	r := &ruleRig{ruleGenerator: ruleGenerator{rand.New(rand.NewPCG(uint64(seed), 0))}, t: t, importer: newImportRig(t, f, f.nodes[0]),
		there: fixtureClient{t, source.Client.EndpointURL().Host, source.AccessKey, source.SecretKey},
		here:  fixtureClient{t, f.nodes[0].address(), rootKey, rootSecret}}
	if seed%2 == 1 {
		f.set(map[string]string{"net.trusted_proxies": "127.0.0.1/32"})
		r.options.KnowsProxies = true
	}
	for _, root := range []fixtureClient{r.there, r.here} {
		for _, bucket := range []string{"photos", "photos2"} {
			r.must(root, "PUT", "/"+bucket, "")
			for key := range ruleObjects {
				r.restore(root, bucket, key)
			}
		}
	}
	return r
}

func (r *ruleRig) must(c fixtureClient, method, target, body string, headers ...string) string {
	r.t.Helper()
	status, text := c.send(method, target, body, headers...)
	if status >= 300 {
		r.t.Fatalf("%s %s%s: %d %s\n%s", method, c.address, target, status, text, body)
	}
	return text
}

func (r *ruleRig) restore(root fixtureClient, bucket, key string) {
	var headers []string
	if tags := ruleObjects[key]; tags != "" {
		headers = []string{"X-Amz-Tagging", tags}
	}
	r.must(root, "PUT", "/"+bucket+"/"+key, "", headers...)
}

// accepted draws policies until MinIO stores one at a target.
func (r *ruleRig) accepted(target string, ofBucket bool) string {
	for {
		if document := r.policy(ofBucket); r.stores(target, document) {
			return document
		}
	}
}

func (r *ruleRig) stores(target, document string) bool {
	status, text := r.there.send("PUT", target, document)
	if status >= 300 && status != http.StatusBadRequest && status != http.StatusInternalServerError {
		r.t.Fatalf("%s: %d %s", target, status, text)
	}
	return status < 300
}

const addPolicyCall = "/minio/admin/v3/add-canned-policy?name="

// newPolicy stores a policy in MinIO, and returns its name. MinIO evaluates a NotAction, but cannot read it back from its
// drive, so such a policy is stored only after the export.
func (r *ruleRig) newPolicy(c ruleCase) string {
	name := fmt.Sprint("p", len(r.policies))
	c.rules[name] = r.accepted(addPolicyCall+name, false)
	r.policies[name] = json.RawMessage(c.rules[name])
	if hasNotAction(c.rules[name]) {
		r.must(r.there, "PUT", addPolicyCall+name, onlyReads)
	}
	return name
}

func hasNotAction(document string) bool { return strings.Contains(document, "NotAction") }

func (r *ruleRig) defineCases() (cases []ruleCase) {
	r.files = map[string]map[string]any{"users": {}, "groups": {}, "svcaccts": {}, "user_mappings": {}, "group_mappings": {}}
	r.policies = map[string]json.RawMessage{}
	var afterwards []func()
	for i := range ruleCasesPerSeed {
		c := ruleCase{rules: map[string]string{}}
		if r.chance(85) {
			c.user = fmt.Sprint("user", i)
			afterwards = append(afterwards, r.defineUser(&c)...)
		}
		cases = append(cases, c)
	}
	var seed bytes.Buffer
	archive := zip.NewWriter(&seed)
	for name, content := range r.files {
		w, err := archive.Create("iam-assets/" + name + ".json")
		importOK(r.t, err)
		importOK(r.t, json.NewEncoder(w).Encode(content))
	}
	importOK(r.t, archive.Close())
	r.must(r.there, "PUT", "/minio/admin/v3/import-iam", seed.String())
	for _, disable := range afterwards {
		disable()
	}
	return cases
}

// defineUser returns the calls that disable some of what it defines.
func (r *ruleRig) defineUser(c *ruleCase) (disabling []func()) {
	type object = map[string]any
	sometimesDisable := func(name, method, call, body string) {
		if r.chance(8) {
			c.rules[name] = "disabled"
			disabling = append(disabling, func() { r.must(r.there, method, "/minio/admin/v3/"+call, r.sealed(body)) })
		}
	}
	c.key = c.user
	r.files["users"][c.user] = object{"secretKey": c.user + "-secret", "status": "enabled"}
	r.files["user_mappings"][c.user] = object{"policy": r.newPolicy(*c)}
	sometimesDisable(c.user, "PUT", "set-user-status?status=disabled&accessKey="+c.user, "")
	for i := 0; r.chance(30); i++ {
		group := fmt.Sprint(c.user, "-group", i)
		r.files["groups"][group] = object{"status": "enabled", "members": []string{c.user}}
		r.files["group_mappings"][group] = object{"policy": r.newPolicy(*c)}
		sometimesDisable(group, "PUT", "set-group-status?status=disabled&group="+group, "")
	}
	if !r.chance(30) {
		return disabling
	}
	c.key = c.user + "-key"
	account := object{"parent": c.user, "accessKey": c.key, "secretKey": c.key + "-secret", "status": "on"}
	if document := r.policy(false); !hasNotAction(document) && r.stores(addPolicyCall+"trial", document) {
		c.rules[c.key] = document
		account["sessionPolicy"] = json.RawMessage(document)
	}
	r.files["svcaccts"][c.key] = account
	sometimesDisable(c.key+" itself", "POST", "update-service-account?accessKey="+c.key, `{"newStatus":"off"}`)
	return disabling
}

// sealed encrypts a body for MinIO, unless it is empty.
func (r *ruleRig) sealed(body string) string {
	if body == "" {
		return ""
	}
	envelope, err := minioenvelope.New(r.there.secret, minioenvelope.RandomBytes(minioenvelope.SaltBytes), minioenvelope.PBKDF2AES)
	importOK(r.t, err)
	return string(envelope.Seal([]byte(body)))
}

func (r *ruleRig) importUsers() {
	export := []byte(r.must(r.there, "GET", "/minio/admin/v3/export-iam", ""))
	var policies map[string]json.RawMessage
	importOK(r.t, json.Unmarshal([]byte(unzipped(r.t, export, "iam-assets/policies.json")), &policies))
	for name, document := range r.policies {
		if hasNotAction(string(document)) {
			r.must(r.there, "PUT", addPolicyCall+name, string(document))
			policies[name] = document
		}
	}
	dir := r.t.TempDir()
	text, err := json.Marshal(policies)
	importOK(r.t, err)
	importOK(r.t, os.WriteFile(filepath.Join(dir, "policies.json"), text, 0o600))
	for name := range r.files {
		importOK(r.t, os.WriteFile(filepath.Join(dir, name+".json"), []byte(unzipped(r.t, export, "iam-assets/"+name+".json")), 0o600))
	}
	var report struct{ Notes []importNote }
	importOK(r.t, json.Unmarshal([]byte(r.importer.ais("user", "import", dir, "--json")), &report))
	r.notes = report.Notes
}

// publish gives the bucket photos a new policy on both sides, and returns what the translation reports.
func (r *ruleRig) publish(c ruleCase) []string {
	c.rules["photos"] = r.accepted("/photos?policy", true)
	stored := c.rules["photos"]
	translated, losses, err := miniopolicy.TranslateBucket([]byte(stored), "photos", r.options)
	if err != nil {
		r.t.Errorf("%s: %v", stored, err)
	}
	if translated == nil {
		r.must(r.here, "DELETE", "/photos?policy", "")
	} else {
		r.must(r.here, "PUT", "/photos?policy", string(translated))
	}
	return losses
}

// changedStatement matches the notes that concern any request of a statement or resource.
const changedStatement = `dropped|denies without|without its condition|matches more|does not match buckets|whole bucket in ais|denies every anonymous`

func (r *ruleRig) compare(c ruleCase) {
	var notes []string
	if c.key == "" {
		notes = r.publish(c)
	}
	for _, n := range r.notes {
		if c.rules[n.Name] != "" {
			notes = append(notes, n.Reason)
		}
	}
	report := strings.Join(notes, "\n") + "\n"
	for range ruleRequestsPerCase {
		r.compareRequest(c, r.request(cmp.Or(c.user, "nobody"), r.bucket()), report)
	}
	if c.user != "" {
		r.compareCreator(c, report)
	}
}

// compareCreator lets a user create a bucket, and compares the access to it before and after its own policy is detached.
func (r *ruleRig) compareCreator(c ruleCase, report string) {
	bucket := "photos-" + c.user
	if !r.compareRequest(c, ruleRequest{name: "CreateBucket", method: "PUT", target: "/" + bucket, bucket: bucket, key: "a"}, report) {
		return
	}
	r.creators++
	use := func() {
		for range ruleRequestsPerCase {
			r.compareRequest(c, r.request(c.user, bucket), report)
		}
	}
	for _, root := range []fixtureClient{r.there, r.here} {
		for key := range ruleObjects {
			r.restore(root, bucket, key)
		}
	}
	use()
	for _, root := range []fixtureClient{r.there, r.here} {
		r.must(root, "PUT", "/minio/admin/v3/set-user-or-group-policy?isGroup=false&policyName=&userOrGroup="+c.user, "")
	}
	c.rules[c.user] = "detached"
	use()
}

// compareRequest reports whether both sides allow a request. report has the notes about the caller's rules.
func (r *ruleRig) compareRequest(c ruleCase, q ruleRequest, report string) bool {
	had := r.permits(r.there, c, q)
	has := r.permits(r.here, c, q)
	switch {
	case had && has:
		r.allowed++
	case !had && !has:
		r.refused++
	case has:
		r.t.Errorf("%q has gained %v\nrules: %v\nnotes: %s", c.key, q, c.rules, report)
	default:
		r.lost++
		if !regexp.MustCompile(`\b` + q.name + `(,| \(| is not granted|\n)|` + changedStatement).MatchString(report) {
			r.t.Errorf("%q has lost %v without a note\nrules: %v\nnotes: %s", c.key, q, c.rules, report)
		}
	}
	return had && has
}

// permits sends a request to the side of root, and undoes what it changes in ruleObjects.
func (r *ruleRig) permits(root fixtureClient, c ruleCase, q ruleRequest) bool {
	status, text := fixtureClient{r.t, root.address, c.key, c.key + "-secret"}.send(q.method, q.target, q.body, q.headers...)
	switch {
	case status == http.StatusForbidden, status == http.StatusMethodNotAllowed:
		return false
	case status == http.StatusOK && strings.Contains(text, "<Error>"): // DeleteObjects
		return false
	case status >= 300 && !strings.Contains(text, "NoSuchBucketPolicy"):
		r.t.Errorf("%q at %s: %v: %d %.300s", c.key, root.address, q, status, text)
	case !slices.Contains([]string{"GET", "HEAD"}, q.method):
		r.restore(root, q.bucket, q.key)
	}
	return q.target != "/" || strings.Contains(text, "<Name>"+q.bucket+"</Name>")
}
