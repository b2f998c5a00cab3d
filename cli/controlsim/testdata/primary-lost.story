# The primary dies. Another is elected within half a second and takes commands; the slots of the dead node go
# to others only once its lease has run out and the new primary has waited for the length of a grant.

nodes 3
----
   0.0s  n1 is elected primary
   0.0s  n1 serves as primary
   0.1s  map 2: n1 joins
   0.1s  n1 has a lease
   0.2s  map 3: n2 joins
   0.2s  n2 has a lease

run 8s
----
   0.3s  map 4: n3 joins
   0.3s  n3 has a lease

show
----
primary: n1, voters: n1 n2 n3
n1: alive, lease
n2: alive, lease
n3: alive, lease

kill n1
----

create n2 photos
----
   8.5s  n2 is elected primary
   8.5s  n2 serves as primary
   8.7s  bucket photos is created, after 0.3 s

run 20s
----
  10.5s  map 5: n1 is down

show
----
primary: n2, voters: n1 n2 n3
n1: down, off
n2: alive, lease
n3: alive, lease

start n1
----
  28.7s  n1 has no lease any more

run 5s
----
  28.9s  map 6: n1 is alive
  29.0s  n1 has a lease

show
----
primary: n2, voters: n1 n2 n3
n1: alive, lease
n2: alive, lease
n3: alive, lease
