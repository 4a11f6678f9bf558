#!/usr/bin/env bash
# chaos.sh [OPTION...]: `moldau lab run` with random faults from a seed, and every feature of the load turned on.
#
# Exit code 0: passed; 1: problems were found and printed; 2: a fault had no effect, so the run is inconclusive.
# As root it runs in its own network namespace, and can then also cut links in one direction and slow them down.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
program=${MOLDAU:-build/release/moldau}

usage() {
    cat <<'TEXT'
./dev chaos [OPTION...]
  --minutes N           of faults; then the end (default: 5)
  --seed S              repeats a run
  --faults A,B          only these (docs/chaos.md)
  --partitions N        of the topic that most records go to (default: 6)
  --replicas 1|2|3      of each partition (default: 3)
  --acks all|1
  --rate N              values a second (default: 600)
  --client native       Moldau's own client over gRPC, for all but transactions (default: librdkafka)
  --no-churn            no topics that come and go
  --no-transactions     neither transactions nor compacted topics
  --classic-only        neither a group of the consumer protocol nor a share group
  --no-imitations       no values that look like journal frames, record batches or index heads
  --no-ends             nobody asks for the ends of partitions
  --secure              all log in, over TLS
  --bucket              tiered topics, scheduled backups, and outages of the object store
  --retention-bytes N   what a partition keeps (default: everything)
  --set KEY=VALUE       for every broker
  --keep FOLDER         for everything, kept whatever happens
TEXT
}

if ((EUID == 0)) && [[ -z ${CHAOS_ISOLATED:-} ]] && unshare --net ip link set lo up 2>/dev/null; then
    # shellcheck disable=SC2016  # expanded by the inner shell
    exec env CHAOS_ISOLATED=1 unshare --net sh -c 'ip link set lo up && exec "$@"' sh tools/chaos.sh "$@"
fi

# The fault names in the table of docs/chaos.md, and their names in the lab.
declare -A lab_name=(
    [Kill]=kill [KillController]=kill-controller [Terminate]=stop [RollingRestart]=restart-all [Pause]=pause
    [PauseController]=pause-controller [ShortPause]=short-pause [Cut]=cut [Reassign]=reassign [Deaf]=drop-requests
    [Mute]=drop-answers [SlowSync]=slow-disk [FailingSync]=fail-disk [FullDisk]=fill-disk [PowerLoss]=lose-power
    [PowerLossOfAll]=lose-power-of-all [LoseDisk]=lose-disk [BitFlip]=damage-log [ClockJump]='clock-ahead,clock-behind'
    [DamagedMetadata]=damage-metadata [FullMetadataDisk]=fill-metadata [LargeRequests]=large-requests
    [Silence]=silence [OneLate]=power-loss-one-late [OneDark]=power-loss-one-dark [OneBlank]=power-loss-one-blank
    [OneRestored]=power-loss-one-restored [OneDamaged]=power-loss-one-damaged [TwoAtOnce]=two-at-once
    [ThreeAtOnce]=three-at-once [SlowNetwork]=slow-network [Imitations]=imitations [Resize]=resize
    [BrokerGone]=broker-gone [WrongRetention]=wrong-retention [WriteCaching]=write-caching
    [StartClockAhead]=start-clock-ahead [Unregister]=unregister [UnregisterTwo]=unregister-two
    [LowerMinIsr]=lower-min-isr [RunbookSteps]=runbook-steps [RepeatedPause]=repeated-pause
    [FlappingLink]=flapping-link [StallAllDisks]=stall-all-disks [PauseAll]=pause-all [CutAll]=cut-all
    [DropLargePackets]=drop-large-packets [ThinLink]=thin-link [SlowVoterElection]=slow-voter-election
    [SlowDisksElection]=slow-disks-election)

minutes=5 faults=random acks=all churn=1 transactions=1 imitations=1 all_groups=1 report=build/chaos
with=() more=()
while (($#)); do
    option=$1
    shift
    if [[ $option == --*=* ]]; then
        set -- "${option#*=}" "$@"
        option=${option%%=*}
    fi
    case $option in
        --no-churn) churn='' && continue ;;
        --no-transactions) transactions='' && continue ;;
        --no-imitations) imitations='' && continue ;;
        --classic-only) all_groups='' && continue ;;
        --no-ends) with+=("no ends") && continue ;;
        --secure) with+=(secure) && continue ;;
        --bucket) with+=(bucket backups) && continue ;;
        -h | --help) usage && exit ;;
    esac
    if (($# == 0)); then
        printf 'chaos.sh: %s needs a value, or is no option\n' "$option" >&2
        exit 2
    fi
    case $option in
        --minutes) minutes=$1 ;;
        --faults) faults=$1 ;;
        --acks) acks=$1 ;;
        --partitions) with+=("partitions $1") ;;
        --replicas) with+=("replicas $1") ;;
        --retention-bytes) with+=("retention $1") ;;
        --set) with+=("option $1") ;;
        --seed | --rate | --client) more+=("$option" "$1") ;;
        --keep) more+=("$option" "$1") report=$1/report ;;
        *)
            usage >&2
            exit 2
            ;;
    esac
    shift
done
with+=("acks $acks")
[[ -z $imitations ]] || with+=(imitations)
[[ -z $churn ]] || with+=(churn)
[[ -z $transactions || $acks != all ]] || with+=(transactions)
[[ -z $all_groups || $acks != all ]] || with+=("all group types")

names=()
IFS=, read -ra requested <<<"$faults"
for name in "${requested[@]}"; do names+=("${lab_name[$name]:-$name}"); done
for line in "${with[@]}"; do more+=(--with "$line"); done
code=0
"$program" lab run --minutes "$minutes" --faults "$(IFS=, && echo "${names[*]}")" --report "$report" "${more[@]}" ||
    code=$?
# A missed expectation (3) fails the run like a broken guarantee (1).
exit $((code == 3 ? 1 : code))
