// See step_kinds.hpp.
#include "sim/draw/step_kinds.hpp"

namespace drover::sim {
namespace {

constexpr StepKind step_table[]{
    {4, "", "crash, target: <@server>, restart: <@time>"},
    {1, "", "crash, target: servers, restart: <@time>, persist: <any|none>"},
    {1, "", "stop, target: <@server>, restart: <@time>"},
    {2, "", "crash-after-append, target: <@server>, restart: <@time>"},
    {4, "", "pause, target: <@server>, for: <@time>"},
    {3, "peers", "partition, target: <<@server>|minority>, for: <@time>"},
    {2, "peers", "partition, from: <@server>, to: <servers|<@server>>, for: <@time>"},
    {1, "peers,current", "move, target: <@server><50%, restart: <@time>>"},
    {1, "current", "fail-write, target: <@server>, restart: <@time>"},
    {1, "current", "fail-snapshots, target: <@server>, for: <@time>"},
    {1, "current", "damage-snapshot, target: <@server> & restart, target: <@server>"},
    {1, "", "corrupt-version-file, target: <@server> & restart, target: <@server>"},
    {3, "variable-writer", "rotate-key, target: <@server>, full: <true|false>"},
    {3, "variable-writer", "add-key-file, target: <servers|<@server>>"},
    {2, "", "loss, p: <2..40>%, for: <@time>"},
    {2, "", "delay, delay: <20..1500>ms, for: <@time>"},
    {5, "", "partition, target: <@node>, for: <@time>"},
    {1, "", "partition, <from: <@node>, to: servers|from: servers, to: <@node>>, for: <@time>"},
    {4, "", "crash, target: <@node>, restart: <@time>"},
    {5, "", "kill, target: <@node>, restart: <<10..3000>ms|<10..3000>ms|<@time>>"},
    {1, "", "move, target: <@node>"},
    {1, "", "restart-engine, target: <@node>, for: <@time>"},
    {3, "", "fill-disk, target: <@node>, for: <@time>"},
    {1, "", "disk-pressure, target: <@node>, for: <@time>"},
    {3, "catalog", "fail-checks, target: <@node>, for: <@time>"},
    {2, "", "<restart-tasks|restart-tasks|signal-tasks|renew-identity>, target: <@node>"},
    {1, "", "pause-tasks, target: <@node>, for: <@time>"},
    {2, "", "collect-allocations, target: <@node>"},
    {4, "level 2", "drain, target: <@node><60%, deadline: <0..60>s><30%, ignore_system: true>"},
    {2, "level 2", "undrain, target: <@node>"},
    {1, "", "<make-ineligible|make-eligible>, target: <@node>"},
    {6, "", "register-job, job: <@job>"},
    {2, "", "register-job, job: <@job>, in_place: true"},
    {3, "counted", "register-job, job: <@job>, count: <0|1|2|3|4|5>, in_place: <true|true|false>"},
    {3, "!finite", "register-job, job: <@job>, broken: true<70% & register-job, job: <@job>>"},
    {4, "", "stop-job, job: <@job>, purge: <true|false><70% & register-job, job: <@job>>"},
    {3, "service", "scale-job, job: <@job>, count: <0|1|2|3|4|5>"},
    {1, "service,level 2", "note-scaling, job: <@job>"},
    {2, "", "revert-job, job: <@job>, version: <0..3>"},
    {6, "canary", "register-job, job: <@job> & promote, job: <@job><20%, group: main>"},
    {2, "!finite",
     "register-job, job: <@job> & <fail-deployment|mark-healthy|mark-unhealthy>, job: <@job>"},
    {2, "!finite", "pause-deployment, job: <@job> & resume-deployment, job: <@job>"},
    {20, "parameterized", "dispatch, job: <@job>, token: t<1..9>"},
    {4, "periodic", "force-launch, job: <@job>"},
    // A register is a dead job, which garbage collection would remove.
    {3, "level 2,!cas-register", "collect-garbage"},
    {1, "service", "change-templates, job: <@job>, for: <0..5>s, mode: <restart|signal|script>"},
    {12, "rolling", "change-templates, job: <@job>"},
    {1, "current", "<create|create|delete>-<pool|namespace>, name: spare"},
    {1, "current", "save-snapshot"},
    {12, "vault", "fail-vault, outage: <data-loss|<down|no-leader|flaky|sealed>, for: <@time>>"},
    {12, "consul", "fail-consul, outage: <data-loss|<down|no-leader|flaky>, for: <@time>>"},
};

}  // namespace

std::span<const StepKind> step_kinds() { return step_table; }

}  // namespace drover::sim
