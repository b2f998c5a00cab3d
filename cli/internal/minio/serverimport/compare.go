package serverimport

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"maps"
	"slices"
	"time"

	api "github.com/ais/ais/api/client"
)

// unmatchedMax bounds the memory of a comparison.
const unmatchedMax = 200_000

// version is what both sides list of a version or delete marker. The job has compared ETags, tags and locks.
type version struct {
	key      string
	modified int64 // Unix milliseconds
	size     int64
	marker   bool
}

// compare lists both sides, independently of the job, and adds the differences to the problems.
func (b *bucketImport) compare(ctx context.Context) error {
	b.plan.meter.change(StepCompare, b.Name, nil)
	there := func(yield func(version, error) bool) {
		for v, err := range sourceVersions(ctx, api.RemoteServer{Client: b.plan.client, Remote: b.plan.Remote}, b.Name) {
			if !yield(version{v.Name, max(v.Modified.UnixMilli(), 1), v.Size, v.Deleted}, err) {
				return
			}
		}
	}
	found, err := differences(there, b.localVersions(ctx))
	b.Problems = append(b.Problems, found...)
	return err
}

func (b *bucketImport) localVersions(ctx context.Context) iter.Seq2[version, error] {
	return func(yield func(version, error) bool) {
		query := api.ListQuery{Versions: true}
		for {
			page, err := persist(ctx, func(ctx context.Context) (*api.ObjectPage, error) { return b.plan.client.List(ctx, b.Name, query) })
			if err != nil {
				yield(version{}, err)
				return
			}
			for _, o := range page.Objects {
				if !yield(version{o.Name, o.Modified.UnixMilli(), o.Size, o.Deleted}, nil) {
					return
				}
			}
			if page.Next == "" {
				return
			}
			query.After = page.Next
			query.AfterVersion = page.NextVersion
		}
	}
}

// differences describes the versions that only one listing has. The source's order may differ a little from that of the bytes.
func differences(source, local iter.Seq2[version, error]) ([]string, error) {
	nextSource, stopSource := iter.Pull2(source)
	defer stopSource()
	nextLocal, stopLocal := iter.Pull2(local)
	defer stopLocal()
	surplus := map[version]int{} // of the source
	s, sourceErr, moreSource := nextSource()
	l, localErr, moreLocal := nextLocal()
	for moreSource || moreLocal {
		if err := cmp.Or(sourceErr, localErr); err != nil {
			return nil, err
		}
		if len(surplus) == unmatchedMax {
			return []string{fmt.Sprintf("more than %d versions differ", unmatchedMax)}, nil
		}
		takeSource := moreSource && (!moreLocal || s.key <= l.key)
		takeLocal := moreLocal && (!moreSource || l.key <= s.key)
		if takeSource {
			tally(surplus, s, 1)
			s, sourceErr, moreSource = nextSource()
		}
		if takeLocal {
			tally(surplus, l, -1)
			l, localErr, moreLocal = nextLocal()
		}
	}
	return describe(surplus), nil
}

func tally(surplus map[version]int, v version, n int) {
	surplus[v] += n
	if surplus[v] == 0 {
		delete(surplus, v)
	}
}

func describe(surplus map[version]int) (lines []string) {
	all := slices.SortedFunc(maps.Keys(surplus), func(a, b version) int { return cmp.Or(cmp.Compare(a.key, b.key), cmp.Compare(a.modified, b.modified)) })
	for _, v := range all[:min(len(all), namedMax)] {
		where := "is missing here"
		if surplus[v] < 0 {
			where = "is not at the source"
		}
		lines = append(lines, fmt.Sprintf("%q of %s %s", v.key, time.UnixMilli(v.modified).UTC().Format(time.RFC3339), where))
	}
	if len(all) > namedMax {
		lines = append(lines, fmt.Sprintf("%d further versions differ", len(all)-namedMax))
	}
	return lines
}
