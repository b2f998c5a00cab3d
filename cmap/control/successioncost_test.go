package control

import (
	"fmt"
	"runtime"
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/feature"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/policy"
)

// withPolicies returns a state with alice, her key APP, the group team, 1,000 other users, and buckets with policies.
func withPolicies(tb testing.TB, buckets int, document func(bucket string) string) *View {
	v := NewView()
	v.level = feature.Newest
	commands := []Command{ClusterInit{Cluster: 1}, putAlice("id-of-a"), putAppKey("alice"), GroupPut{Group{Name: "team"}}}
	for i := range 1000 {
		commands = append(commands, UserPut{User{Name: fmt.Sprint("user", i), ID: fmt.Sprint("id", i)}})
	}
	for _, c := range commands {
		next, _, err := v.Apply(v.index+1, c)
		if err != nil {
			tb.Fatal(err)
		}
		v = next
	}
	for i := range buckets {
		v.index++
		b := &ais.Bucket{ID: ais.BucketID(v.index), Revision: v.index, Name: fmt.Sprintf("b%05d", i)}
		b.Properties = map[string]string{access.PolicyProperty: document(b.Name)}
		v.byID = append(v.byID, b)
		v.byName = append(v.byName, b)
	}
	return v
}

func statementFor(effect, principals, bucket string) string {
	return fmt.Sprintf(`{"Effect":%q,"Principal":{"AWS":[%s]},"Action":["s3:GetObject","s3:PutObject"],"Resource":"arn:aws:s3:::%s/*"}`, effect, principals, bucket)
}

// grantAndDenial is a policy that allows some principals, denies the key APP, and has further statements.
func grantAndDenial(principals, bucket string, others ...string) string {
	all := append(others, statementFor("Allow", principals, bucket), statementFor("Deny", `"APP"`, bucket))
	return `{"Version":"2012-10-17","Statement":[` + strings.Join(all, ",") + `]}`
}

const ownNames = `"alice","id-of-a","APP","group/team","root"`

func smallPolicy(bucket string) string { return grantAndDenial(ownNames, bucket) }

func unrelatedPolicy(bucket string) string {
	return strings.ReplaceAll(grantAndDenial(`"user1"`, bucket), "APP", "user2")
}

// filled returns as many items as fit into a policy beside smallPolicy, with room for new names.
func filled(item func(i int) string) (items []string) {
	for size := 0; size < policy.DocumentMax-700; size += len(items[len(items)-1]) + 1 {
		items = append(items, item(len(items)))
	}
	return items
}

func manyStatements(bucket string) string {
	others := filled(func(i int) string { return statementFor("Allow", fmt.Sprintf(`"user%d"`, i), bucket) })
	return grantAndDenial(ownNames, bucket, others...)
}

func manyPrincipals(bucket string) string {
	others := filled(func(i int) string { return fmt.Sprintf(`"user%d"`, i) })
	return grantAndDenial(ownNames+","+strings.Join(others, ","), bucket)
}

// manyLookalikes has principals that contain the name alice, and that no other policy has.
func manyLookalikes(bucket string) string {
	others := filled(func(i int) string { return fmt.Sprintf(`"corp:alice.%s.%d"`, bucket, i) })
	return grantAndDenial(ownNames+","+strings.Join(others, ","), bucket)
}

func removals() []Command {
	return []Command{UserDelete{Name: "alice"}, KeyDelete{"APP"}, GroupDelete{Name: "team"}}
}

// allocated returns what a command allocates for each bucket.
func allocated(t *testing.T, v *View, c Command) (objects, bytes int) {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	next, _, err := v.Apply(v.index+1, c)
	runtime.ReadMemStats(&after)
	if err != nil || len(changes(v.byID, next.byID)) != 2*len(v.byID) {
		t.Fatalf("%s: got error %v, want all buckets changed", c.Kind(), err)
	}
	return int(after.Mallocs-before.Mallocs) / len(v.byID), int(after.TotalAlloc-before.TotalAlloc) / len(v.byID)
}

func TestRemovalCopiesTheListsOfBucketsOnce(t *testing.T) {
	const buckets, bytesMax = 3000, 2 * 8 * 3000 // that of one copy of both lists
	if _, bytes := allocated(t, withPolicies(t, buckets, smallPolicy), KeyDelete{"APP"}); bytes > bytesMax {
		t.Errorf("got %d bytes for each bucket, want at most %d", bytes, bytesMax)
	}
}

func TestRemovalParsesOnlyTheStatementsThatItChanges(t *testing.T) {
	const most = 8 // allocations for each statement; parsing one takes over 40
	statements := strings.Count(manyStatements("b00000"), "Effect")
	state := withPolicies(t, 10, manyStatements)
	for _, c := range removals() {
		if objects, _ := allocated(t, state, c); objects/statements > most {
			t.Errorf("%s: got %d allocations for each statement, want at most %d", c.Kind(), objects/statements, most)
		}
	}
}

// BenchmarkRemoval measures for how long a removal holds up the log. 1,000 large policies are about as many as CheckLimits admits.
func BenchmarkRemoval(b *testing.B) {
	for _, shape := range []struct {
		name     string
		buckets  int
		document func(bucket string) string
	}{
		{"statements", 1000, manyStatements},
		{"principals", 1000, manyPrincipals},
		{"lookalikes", 1000, manyLookalikes},
		{"small", 5000, smallPolicy},
		{"unrelated", bucketsMax, unrelatedPolicy},
	} {
		b.Run(shape.name, func(b *testing.B) {
			v := withPolicies(b, shape.buckets, shape.document)
			for _, c := range removals() {
				b.Run(string(c.Kind()), func(b *testing.B) {
					b.ReportAllocs()
					for b.Loop() {
						if _, _, err := v.Apply(v.index+1, c); err != nil {
							b.Fatal(err)
						}
					}
				})
			}
		})
	}
}
