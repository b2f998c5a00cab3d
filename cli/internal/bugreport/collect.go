package bugreport

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/flow"
)

const (
	partMax     = 20 * time.Second
	partsAtOnce = 16
)

// Report is an archive, and what it lacks.
type Report struct {
	Archive []byte
	Missing []string
}

// part reads one thing from the cluster, and adds its files.
type part struct {
	name string
	add  func(context.Context, *archive) error
}

// Collect reads all that the cluster can tell. build describes the calling program.
func Collect(ctx context.Context, c *api.Client, build any) (r Report, err error) {
	var m struct {
		Nodes []struct{ ID, State string }
	}
	if err := c.DecodeMap(ctx, "", &m); err != nil { // unlike the status, it waits for no node or disk
		return r, err
	}
	parts := clusterParts(c, build)
	for _, n := range m.Nodes {
		if n.State != "out" { // one that is down may still answer
			parts = append(parts, nodeParts(c, n.ID)...)
		}
	}
	a := newArchive()
	var mu sync.Mutex
	flow.All(partsAtOnce, parts, func(_ int, p part) {
		ctx, cancel := context.WithTimeout(ctx, partMax)
		defer cancel()
		if err := p.add(ctx, a); err != nil {
			mu.Lock()
			defer mu.Unlock()
			r.Missing = append(r.Missing, fmt.Sprintf("%s: %v", p.name, err))
		}
	})
	slices.Sort(r.Missing)
	if err := errors.Join(ctx.Err(), a.add("missing.txt", []byte(strings.Join(r.Missing, "\n")))); err != nil {
		return r, err
	}
	r.Archive, err = a.finish()
	return r, err
}

func clusterParts(c *api.Client, build any) []part {
	return []part{
		document("client.json", func(context.Context) (any, error) { return build, nil }),
		document("status.json", c.Cluster),
		document("map.json", func(ctx context.Context) (m json.RawMessage, err error) {
			err = c.DecodeMap(ctx, "", &m)
			return m, err
		}),
		document("top.json", c.Top),
		document("buckets.json", c.Buckets),
		document("jobs.json", func(ctx context.Context) ([]api.Xaction, error) { return c.Xactions(ctx, "") }),
	}
}

func nodeParts(c *api.Client, id string) []part {
	dir := "nodes/" + id + "/"
	return []part{
		document(dir+"log.json", func(ctx context.Context) (*api.LogPage, error) {
			return c.Log(ctx, id, api.LogQuery{Limit: api.LogLimitMax})
		}),
		document(dir+"config.json", func(ctx context.Context) (map[string]string, error) {
			settings, err := c.NodeConfig(ctx, id)
			values := map[string]string{}
			for _, s := range settings {
				values[s.Name] = s.Value
			}
			return values, err
		}),
		{dir + "metrics.txt, goroutines.txt", func(ctx context.Context, a *archive) error {
			state, err := c.Runtime(ctx, id)
			if err != nil {
				return err
			}
			return errors.Join(a.add(dir+"metrics.txt", []byte(state.Metrics)), a.add(dir+"goroutines.txt", []byte(state.Goroutines)))
		}},
	}
}

func document[T any](name string, read func(context.Context) (T, error)) part {
	return part{name, func(ctx context.Context, a *archive) error {
		value, err := read(ctx)
		if err != nil {
			return err
		}
		text, err := json.MarshalIndent(value, "", "    ")
		if err != nil {
			return err
		}
		return a.add(name, append(text, '\n'))
	}}
}
