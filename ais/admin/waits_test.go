package admin

import (
	"net/http"
	"net/http/httptest"
	"runtime"
	"slices"
	"testing"
	"testing/synctest"
)

func TestWaitsAreRecordedOnlyWhileAskedFor(t *testing.T) {
	var rates []int
	p := &waitProfile{setRate: func(rate int) { rates = append(rates, rate) }, rate: 7}
	ask := func(target string) { p.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest("GET", target, nil)) }
	var queries []string
	p.serve = http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		queries = append(queries, r.URL.RawQuery)
		if len(queries) == 1 {
			ask("/?seconds=5") // begins and ends while the first one lasts
		}
	})
	ask("/?debug=1")
	if want := []int{7, 7, 7, 0}; !slices.Equal(rates, want) {
		t.Errorf("got the rates %v, want %v", rates, want)
	}
	if want := []string{"seconds=30", "seconds=5"}; !slices.Equal(queries, want) {
		t.Errorf("got the queries %q, want %q", queries, want)
	}
}

func TestProfilesOfWaits(t *testing.T) {
	s := testServer(Health{Ready: true}, refuse)
	for name, want := range map[string]int{"mutex": mutexRate, "block": 0} {
		synctest.Test(t, func(t *testing.T) {
			answered := make(chan *httptest.ResponseRecorder)
			go func() { answered <- get(s, "/debug/pprof/"+name, here, "localhost:8083") }()
			synctest.Wait()
			during := runtime.SetMutexProfileFraction(-1)
			w := <-answered
			if after := runtime.SetMutexProfileFraction(-1); during != want || after != 0 {
				t.Errorf("%s: got the mutex rates %d and then %d, want %d and 0", name, during, after, want)
			}
			if got := w.Header().Get("Content-Disposition"); w.Code != 200 || got != `attachment; filename="`+name+`-delta"` {
				t.Errorf("%s: got %d %q, want the profile of a period", name, w.Code, got)
			}
		})
	}
}
