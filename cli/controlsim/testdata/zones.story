# The zone of n1 and n4 gets the vote of n2 while that is away. The vote moves back, so the zone can be lost.

nodes 4
----
   0.0s  n1 is elected primary
   0.0s  n1 serves as primary
   0.1s  map 2: n1 joins
   0.1s  n1 has a lease
   0.2s  map 3: n2 joins
   0.2s  n2 has a lease
   0.3s  map 4: n3 joins
   0.3s  n3 has a lease

run 12s
----
   0.6s  map 5: n4 joins
   0.7s  n4 has a lease

kill n2
----

run 15s
----
  14.3s  map 6: n2 is down

show
----
primary: n1, voters: n1 n3 n4
n1: alive, lease
n2: down, off
n3: alive, lease
n4: alive, lease

# A node that has just returned gets no vote yet.

start n2
----
  27.4s  n2 has no lease any more

run 5s
----
  27.6s  map 7: n2 is alive
  27.7s  n2 has a lease

show
----
primary: n1, voters: n1 n3 n4
n1: alive, lease
n2: alive, lease
n3: alive, lease
n4: alive, lease

run 7s
----

show
----
primary: n1, voters: n1 n2 n3
n1: alive, lease
n2: alive, lease
n3: alive, lease
n4: alive, lease

power n1
----

power n4
----

run 15s
----
  40.2s  n3 is elected primary
  40.2s  n3 serves as primary
  52.2s  map 8: n1 is down, n4 is down

create n2 photos
----
  54.6s  bucket photos is created
