------------------------------ MODULE ReadLease ------------------------------
(* Read leases in one shard group. Replication.tla shows that the logs agree,  *)
(* so this model follows a single write. In each tick of real time, each clock *)
(* advances by any value in Rates, or stands still because its machine is      *)
(* suspended. A node can pause before any step, and a request or a grant can   *)
(* be delayed or lost. Only Readers take leases, and only the other nodes are  *)
(* promoted. The constant Bug selects one planted bug.                         *)
EXTENDS Integers, FiniteSets

CONSTANTS Node, First, Rates, Duration, Honored, MaxEpoch, MaxChanges, MaxFaults, Readers, Bug

VARIABLES
  meta,     \* metadata: epoch, primary, members, in-sync set, version of the group
  views,    \* views[e]: the metadata as it was right after the promotion to e
  seen,     \* per node, on disk: highest epoch seen
  led,      \* per node, on disk: highest epoch it has ever led
  role,     \* per node: the epoch in which it is the primary, or 0
  sync,     \* per node: the epoch whose stream it follows, or 0
  has,      \* the nodes that have the write on disk
  applied,  \* the readers that have applied it
  done,     \* the epochs whose primary has committed the write
  pri,      \* primary: in-sync set, known in-sync set and version, acknowledgements
  wait,     \* primary: remaining time of the lease of each member, on its own clock
  unknown,  \* primary: the same for holders that it does not know
  since,    \* per node: the time that remains of Honored since it last was a primary
  told,     \* per node: the last announcement of the possible holders
  req,      \* replica: its request for a lease, or the grant in flight
  lease,    \* replica: its lease
  faults

roles  == <<seen, led, role, sync>>
data   == <<has, applied, done>>
waits  == <<wait, unknown, since>>
vars   == <<meta, views, roles, data, pri, waits, told, req, lease, faults>>

Max(a, b) == IF a > b THEN a ELSE b
Slowest   == CHOOSE r \in Rates : \A other \in Rates : r <= other
Wait      == IF Bug = "noDriftMargin" THEN Duration ELSE Honored
NoPrimary == [set |-> {}, act |-> {}, ver |-> 0, acks |-> {}]
NoWaits   == [m \in Node |-> 0]
Untold    == [ep |-> 0, ver |-> 0, holders |-> {}]
NoRequest == [granted |-> FALSE, left |-> 0, deposed |-> FALSE]
NoLease   == [left |-> 0, deposed |-> FALSE]
Leader(e) == views[e].pri
Leads(e)  == e > 0 /\ role[Leader(e)] = e
\* A primary is deposed once a successor has persisted its epoch.
Deposed(e) == \E n \in Node : led[n] > e

Init ==
  /\ \E p \in {First}, S \in SUBSET Node :
       /\ Node \ Readers \subseteq S
       /\ meta = [ep |-> 1, pri |-> p, mem |-> Node, act |-> S, ver |-> 1]
       /\ role = [n \in Node |-> IF n = p THEN 1 ELSE 0]
       /\ led  = role
       /\ sync = [n \in Node |-> 1 - role[n]]
       /\ pri  = [n \in Node |-> IF n = p THEN [set |-> S, act |-> S, ver |-> 1, acks |-> {}]
                                 ELSE NoPrimary]
  /\ views = <<meta>>
  /\ seen = [n \in Node |-> 1]
  /\ has = {} /\ applied = {} /\ done = {} /\ faults = 0
  /\ wait = [n \in Node |-> NoWaits]
  /\ unknown = [n \in Node |-> 0] /\ since = [n \in Node |-> 0]
  /\ told = [n \in Node |-> Untold]
  /\ req = [n \in Node |-> NoRequest] /\ lease = [n \in Node |-> NoLease]

Timing == {n \in Node : wait[n] # NoWaits \/ unknown[n] + since[n] + lease[n].left + req[n].left > 0}

\* During a suspend, the monotonic clock stops, and the wall clock ends the lease.
Tick == Timing # {} /\ \E rate \in [Timing -> Rates \cup {0}] :
  LET r == [n \in Node |-> IF n \in Timing THEN rate[n] ELSE 0]
      OnLease(n) == IF r[n] = 0 /\ Bug # "noWallClock" THEN Slowest ELSE r[n]
      Age(x, n, none) == IF x.left > OnLease(n) THEN [x EXCEPT !.left = @ - OnLease(n)] ELSE none
  IN /\ wait'    = [n \in Node |-> [m \in Node |-> Max(0, wait[n][m] - r[n])]]
     /\ unknown' = [n \in Node |-> Max(0, unknown[n] - r[n])]
     /\ since'   = [n \in Node |-> Max(0, since[n] - r[n])]
     /\ lease'   = [n \in Node |-> Age(lease[n], n, NoLease)]
     /\ req'     = [n \in Node |-> IF Bug = "leaseFromGrant" THEN req[n]
                                   ELSE Age(req[n], n, NoRequest)]
     /\ UNCHANGED <<meta, views, roles, data, pri, told, faults>>

DropLease(n) == /\ lease' = [lease EXCEPT ![n] = NoLease]
                /\ req' = [req EXCEPT ![n] = NoRequest]

-------------------------------------------------------------------------------
(* The write *)

Write(n) == /\ role[n] > 0 /\ n \notin has
            /\ has' = has \cup {n}
            /\ UNCHANGED <<meta, views, roles, applied, done, pri, waits, told, req, lease, faults>>

Follow(n) ==
  LET p == Leader(sync[n]) IN
  /\ Leads(sync[n]) /\ p \in has /\ n \notin pri[p].acks
  /\ has' = has \cup {n}
  /\ pri' = [pri EXCEPT ![p].acks = @ \cup {n}]
  /\ UNCHANGED <<meta, views, roles, applied, done, waits, told, req, lease, faults>>

Holders(n) == {m \in Node : wait[n][m] > 0}

Commit(n) ==
  /\ role[n] > 0 /\ n \in has /\ role[n] \notin done
  /\ pri[n].set \subseteq pri[n].acks \cup {n}
  /\ unknown[n] = 0
  /\ \/ Holders(n) \subseteq pri[n].acks
     \/ Bug = "noLeaseWait"
     \/ Bug = "waitForMembersOnly" /\ Holders(n) \cap meta.mem \subseteq pri[n].acks
  /\ done' = done \cup {role[n]}
  /\ UNCHANGED <<meta, views, roles, has, applied, pri, waits, told, req, lease, faults>>

Apply(n) == /\ n \in (has \cap Readers) \ applied /\ sync[n] \in done
            /\ applied' = applied \cup {n}
            /\ UNCHANGED <<meta, views, roles, has, done, pri, waits, told, req, lease, faults>>

-------------------------------------------------------------------------------
(* Leases *)

Request(n) == /\ n \in Readers /\ sync[n] > 0 /\ req[n] = NoRequest
              /\ req' = [req EXCEPT ![n].left = Duration]
              /\ UNCHANGED <<meta, views, roles, data, pri, waits, told, lease, faults>>

Grant(n) ==
  LET e == sync[n]  p == Leader(e) IN
  /\ req[n].left > 0 /\ ~req[n].granted /\ Leads(e)
  /\ n \in IF Bug = "grantBeforeActive" THEN pri[p].set ELSE pri[p].act
  /\ e = 1 \/ p \notin has \/ e \in done       \* the inherited log is committed
  /\ wait' = [wait EXCEPT ![p][n] = Wait]
  /\ req' = [req EXCEPT ![n].granted = TRUE, ![n].deposed = Deposed(e)]
  /\ UNCHANGED <<meta, views, roles, data, pri, unknown, since, told, lease, faults>>

Receive(n) == /\ req[n].granted
              /\ lease' = [lease EXCEPT ![n] = [left |-> req[n].left, deposed |-> req[n].deposed]]
              /\ req' = [req EXCEPT ![n] = NoRequest]
              /\ UNCHANGED <<meta, views, roles, data, pri, waits, told, faults>>

\* A stopping replica returns its lease. It requests no other on this stream.
Return(n) ==
  /\ Leads(sync[n]) /\ wait[Leader(sync[n])][n] > 0
  /\ wait' = [wait EXCEPT ![Leader(sync[n])][n] = 0]
  /\ IF Bug = "useAfterReturn" THEN UNCHANGED <<req, lease>> ELSE DropLease(n)
  /\ UNCHANGED <<meta, views, roles, data, pri, unknown, since, told, faults>>

\* A replica learns which members can hold a lease at the version that its primary knows.
Announce(n) ==
  LET p == Leader(sync[n])
      holders == pri[p].act \cup IF Bug = "announceInSyncOnly" THEN {} ELSE Holders(p) IN
  /\ n \notin Readers /\ Leads(sync[n]) /\ sync[n] < MaxEpoch
  /\ unknown[p] = 0 \/ Bug = "announceWhileUnknown"
  /\ told' = [told EXCEPT ![n] = [ep |-> sync[n], ver |-> pri[p].ver, holders |-> holders \ {p}]]
  /\ UNCHANGED <<meta, views, roles, data, pri, waits, req, lease, faults>>

-------------------------------------------------------------------------------
(* The in-sync set *)

MayChange == meta.ver - meta.ep < MaxChanges

\* The primary starts to wait for a replica, and proposes to mark it active.
Join(n) ==
  LET p == Leader(sync[n]) IN
  /\ Leads(sync[n]) /\ MayChange /\ n \in meta.mem \ pri[p].set
  /\ p \in has => n \in pri[p].acks
  /\ pri' = [pri EXCEPT ![p].set = @ \cup {n}]
  /\ UNCHANGED <<meta, views, roles, data, waits, told, req, lease, faults>>

MarkActive(n) ==
  /\ MayChange /\ Leads(meta.ep) /\ pri[meta.pri].ver = meta.ver
  /\ n \in pri[meta.pri].set \ meta.act
  /\ meta' = [meta EXCEPT !.act = @ \cup {n}, !.ver = @ + 1]
  /\ UNCHANGED <<views, roles, data, pri, waits, told, req, lease, faults>>

\* The metadata marks a replica stale, or a move or an operator removes it from the group.
Remove(n) == \E stays \in IF Bug = "waitForMembersOnly" THEN BOOLEAN ELSE {TRUE} :
  /\ MayChange /\ n \in meta.act \ {meta.pri}
  /\ meta' = [meta EXCEPT !.act = @ \ {n}, !.ver = @ + 1, !.mem = IF stays THEN @ ELSE @ \ {n}]
  /\ UNCHANGED <<views, roles, data, pri, waits, told, req, lease, faults>>

Learn(n) ==
  /\ role[n] = meta.ep /\ meta.ver > pri[n].ver
  /\ pri' = [pri EXCEPT ![n].set = meta.act, ![n].act = meta.act, ![n].ver = meta.ver]
  /\ UNCHANGED <<meta, views, roles, data, waits, told, req, lease, faults>>

-------------------------------------------------------------------------------
(* Promotion *)

Promote(n) ==
  LET next == [meta EXCEPT !.ep = @ + 1, !.pri = n, !.ver = @ + 1,
                           !.act = {n} \cup (@ \ {meta.pri})] IN
  /\ meta.ep < MaxEpoch /\ n \in meta.act \ Readers
  /\ meta' = next
  /\ views' = [e \in 1..next.ep |-> IF e = next.ep THEN next ELSE views[e]]
  /\ UNCHANGED <<roles, data, pri, waits, told, req, lease, faults>>

\* The time that a node must still wait if it succeeds itself.
SinceLed(n) == IF role[n] > 0 THEN Wait ELSE since[n]

Lead(n, e) ==
  LET left  == CASE Bug = "noInheritedWait" -> 0
                 [] led[n] + 1 = e -> IF Bug = "restartForgetsLeases" THEN 0 ELSE SinceLed(n)
                 [] OTHER -> Wait
      knows == /\ told[n].ep + 1 = e
               /\ told[n].ver + 1 = views[e].ver \/ Bug = "announcementOfAnyVersion" IN
  /\ e \in 2..meta.ep /\ Leader(e) = n /\ e >= seen[n] /\ led[n] < e
  /\ seen' = [seen EXCEPT ![n] = e] /\ led' = [led EXCEPT ![n] = e]
  /\ role' = [role EXCEPT ![n] = e] /\ sync' = [sync EXCEPT ![n] = 0]
  /\ pri' = [pri EXCEPT ![n] = [set |-> views[e].act, act |-> views[e].act,
                                ver |-> views[e].ver, acks |-> {}]]
  /\ wait' = [wait EXCEPT ![n] =
                [m \in Node |-> IF knows /\ m \in (told[n].holders \cap Readers) \ {n} THEN left ELSE 0]]
  /\ unknown' = [unknown EXCEPT ![n] = IF knows THEN 0 ELSE left]
  /\ since' = [since EXCEPT ![n] = 0]
  /\ told' = [told EXCEPT ![n] = Untold]
  /\ DropLease(n)
  /\ UNCHANGED <<meta, views, data, faults>>

\* A node starts a stream, and its report tells the primary that it holds no earlier lease.
Reconcile(n, e) ==
  LET p == Leader(e)  keeps == n \in has /\ p \in has IN
  /\ e \in 1..meta.ep /\ Leads(e) /\ p # n /\ e >= seen[n] /\ sync[n] # e
  /\ n \in pri[p].set /\ e \in done => keeps    \* otherwise the primary removes it first
  /\ seen' = [seen EXCEPT ![n] = e] /\ sync' = [sync EXCEPT ![n] = e]
  /\ role' = [role EXCEPT ![n] = 0]
  /\ has' = IF keeps THEN has ELSE has \ {n}
  /\ pri' = [pri EXCEPT ![n] = NoPrimary, ![p].acks = IF keeps THEN @ ELSE @ \ {n}]
  /\ wait' = [wait EXCEPT ![n] = NoWaits, ![p][n] = 0]
  /\ unknown' = [unknown EXCEPT ![n] = 0]
  /\ since' = [since EXCEPT ![n] = IF e + 1 > MaxEpoch THEN 0 ELSE SinceLed(n)]
  /\ IF Bug = "leaseSurvivesEpoch" THEN UNCHANGED <<req, lease>> ELSE DropLease(n)
  /\ UNCHANGED <<meta, views, led, applied, done, told, faults>>

-------------------------------------------------------------------------------
(* Faults *)

\* A restarted node counts from its start, because it cannot know when it last granted a lease.
Restart(n) ==
  /\ faults < MaxFaults /\ faults' = faults + 1
  /\ role' = [role EXCEPT ![n] = 0] /\ sync' = [sync EXCEPT ![n] = 0]
  /\ pri' = [pri EXCEPT ![n] = NoPrimary]
  /\ wait' = [wait EXCEPT ![n] = NoWaits]
  /\ unknown' = [unknown EXCEPT ![n] = 0]
  /\ since' = [since EXCEPT ![n] = IF led[n] > 0 THEN Wait ELSE 0]
  /\ told' = [told EXCEPT ![n] = Untold]
  /\ DropLease(n)
  /\ UNCHANGED <<meta, views, seen, led, data>>

\* A stale replica installs a checkpoint that lacks the write.
Rebuild(n) ==
  /\ faults < MaxFaults /\ faults' = faults + 1
  /\ Leads(sync[n]) /\ n \in has /\ n \notin meta.act \cup pri[Leader(sync[n])].set
  /\ has' = has \ {n} /\ applied' = applied \ {n}
  /\ pri' = [pri EXCEPT ![Leader(sync[n])].acks = @ \ {n}]
  /\ IF Bug = "leaseSurvivesRebuild" THEN UNCHANGED <<req, lease>> ELSE DropLease(n)
  /\ UNCHANGED <<meta, views, roles, done, waits, told>>

Next ==
  \/ Tick
  \/ \E n \in Node : \/ Write(n) \/ Follow(n) \/ Commit(n) \/ Apply(n)
                     \/ Request(n) \/ Grant(n) \/ Receive(n) \/ Return(n) \/ Announce(n)
                     \/ Join(n) \/ MarkActive(n) \/ Remove(n) \/ Learn(n)
                     \/ Promote(n) \/ Restart(n) \/ Rebuild(n)
  \/ \E n \in Node, e \in 1..MaxEpoch : Lead(n, e) \/ Reconcile(n, e)

Spec == Init /\ [][Next]_vars

-------------------------------------------------------------------------------
(* Invariants *)

\* A replica serves at once if its lease is valid, and it has applied what it has on disk.
Serves(n) == lease[n].left > 0 /\ (n \in has => n \in applied \/ Bug = "ignoreTail")

\* Such a read sees the acknowledged write, unless a deposed primary granted the lease.
LeasedReadIsCurrent == \A n \in Node : Serves(n) /\ done # {} /\ ~lease[n].deposed => n \in applied
\* The in-sync set has the acknowledged write, whatever the clocks do.
NoLostWrite == done # {} => meta.act \subseteq has
===============================================================================
