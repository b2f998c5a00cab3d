package flow

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

func TestSleepEndsWithItsContext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
		defer cancel()
		if first, second := Sleep(ctx, 2*time.Second), Sleep(ctx, 2*time.Second); first != nil || !errors.Is(second, context.DeadlineExceeded) {
			t.Errorf("two sleeps of 2 s within 3 s: got %v, %v, want only the second to fail", first, second)
		}
	})
}

func TestMapKeepsOrderAndLimit(t *testing.T) {
	for limit, want := range map[int]time.Duration{1: 5, 2: 3, 5: 1, 9: 1} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			got := Map(5, limit, func(i int) int {
				_ = Sleep(t.Context(), 1)
				return i * i
			})
			if rounds := time.Since(began); rounds != want || !slices.Equal(got, []int{0, 1, 4, 9, 16}) {
				t.Errorf("limit %d: got %v in %d rounds, want the squares in %d", limit, got, rounds, want)
			}
		})
	}
}

func TestTheFirstErrorEndsTheOthers(t *testing.T) {
	broken := errors.New("broken")
	call := func(ctx context.Context, i int) error {
		switch i {
		case 0:
			<-ctx.Done()
			return ctx.Err()
		case 1:
			return broken
		}
		t.Errorf("call %d began after the error", i)
		return nil
	}
	if err := Each(t.Context(), 2, []int{0, 1, 2, 3}, call); !errors.Is(err, broken) {
		t.Errorf("Each: got %v, want %v", err, broken)
	}
	if _, err := Gather(t.Context(), 2, func(ctx context.Context, i int) (int, error) { return i, call(ctx, i) }); !errors.Is(err, broken) {
		t.Errorf("Gather: got %v, want %v", err, broken)
	}
}

func TestTicksOfAllPeriodsFallTogether(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		<-time.After(1300 * time.Millisecond)
		for _, c := range []struct{ period, want time.Duration }{
			{250 * time.Millisecond, 1500 * time.Millisecond},
			{time.Second, 2 * time.Second},
			{time.Second, 3 * time.Second},
		} {
			if !Poll(t.Context(), c.period) || time.Since(began) != c.want {
				t.Errorf("a tick of %v came at %v, want %v", c.period, time.Since(began), c.want)
			}
		}
	})
}
