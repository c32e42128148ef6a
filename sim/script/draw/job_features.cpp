#include "sim/script/draw/job_features.hpp"

#include <algorithm>
#include <sstream>

namespace drover::sim {
namespace {

using Scope = JobFeature::Scope;

constexpr JobFeature feature_table[]{
    {"priority", 90, "crowded", Scope::job, "priority = <20|30|41|50|60|90>"},
    {"priority", 35, "", Scope::job, "priority = <20|45|60|70|90>"},
    {"all at once", 30, "crowded", Scope::job, "all_at_once = true"},
    {"all at once", 6, "", Scope::job, "all_at_once = true"},
    {"datacenters", 10, "", Scope::job, "datacenters = [<'dc1'|'dc*'|'dc1', 'dc2'>]"},
    {"namespace", 10, "current", Scope::job, "namespace = 'team'"},
    {"pool", 6, "current", Scope::job, "node_pool = 'all'"},
    {"labels", 20, "", Scope::job,
     "meta {;owner = 'shop';};ui {;description = 'A drawn job';link {;label = 'Docs';"
     "url = 'https://example.com';};}"},
    {"periodic", 25, "finite,level 2", Scope::job,
     "periodic {;crons = ['<*/30|0> * * * * * *'];prohibit_overlap = <true|false>;"
     "<10%enabled = false>;}"},
    {"parameterized", 20, "finite,level 2,!periodic", Scope::job,
     "parameterized {;payload = '<optional|required>';meta_required = ['input'];"
     "meta_optional = ['note'];}"},
    {"payload", 50, "parameterized", Scope::task, "dispatch_payload {;file = 'input';}"},
    {"class", 12, "", Scope::job,
     "constraint {;attribute = '${node.class}';<30%operator = '!='>;"
     "value = '<large|small>';}"},
    {"rack", 8, "", Scope::group,
     "constraint {;attribute = '${meta.rack}';operator = '<=|regexp|set_contains>';"
     "value = 'r1';}"},
    {"name", 5, "", Scope::task,
     "constraint {;attribute = '${node.unique.name}';operator = '!=';value = 'node-2';}"},
    {"condition", 22, "", Scope::group, "constraint {;<@condition>;}"},
    {"distinct", 12, "counted", Scope::job,
     "constraint {;operator = 'distinct_hosts';value = 'true';}"},
    {"distinct", 6, "counted", Scope::group,
     "constraint {;operator = 'distinct_hosts';value = 'true';}"},
    {"distinct", 6, "counted", Scope::group,
     "constraint {;operator = 'distinct_property';attribute = '${meta.rack}';"
     "value = '<1|2>';}"},
    {"distinct", 3, "counted", Scope::job,
     "constraint {;distinct_property = '${node.class}';value = '<1|2|3>';}"},
    {"job affinity", 8, "counted", Scope::job, "<@affinity>"},
    {"affinity", 8, "counted", Scope::group, "<@affinity>"},
    {"affinity", 4, "counted", Scope::task, "<@affinity>"},
    {"job spread", 9, "counted", Scope::job, "spread {;attribute = '${node.datacenter}';}"},
    {"spread", 7, "counted", Scope::group,
     "spread {;attribute = '${meta.rack}';weight = 80;target 'r1' {;percent = <30|70>;};"
     "<40%target 'r2' {;percent = <20|30>;}>;}"},
    {"surge", 25, "service,current", Scope::job,
     "<<@surging update>|<@surging drain>|<@surging update>;<@surging drain>>"},
    {"canary", 20, "system", Scope::group,
     "update {;canary = <50|100>;auto_promote = <true|true|false>;<@update>;}"},
    {"canary", 35, "!finite", Scope::group,
     "update {;canary = <1|1|2>;auto_promote = <true|true|false>;<@update>;}"},
    {"update", 6, "!finite,!canary,!surge", Scope::group, "update {;max_parallel = 0;}"},
    {"update", 100, "!finite,!canary", Scope::group, "update {;<@update>;}"},
    {"rolling", 25, "service,current", Scope::task,
     "template {;data = 'settings';destination = 'local/settings';rolling = true;}"},
    {"slow reschedule", 10, "counted", Scope::group,
     "reschedule {;<attempts = 0;unlimited = true|attempts = <2|3>;interval = '1h';unlimited = "
     "false>;delay = '<60..150>s';max_delay = '4m';"
     "delay_function = '<constant|exponential|fibonacci>';}"},
    {"restart", 80, "slow reschedule", Scope::group, "restart {;attempts = 0;mode = 'fail';}"},
    {"restart", 50, "rolling", Scope::group, "restart {;attempts = 0;mode = 'fail';}"},
    {"restart", 100, "", Scope::group,
     "restart {;<@attempts>;delay = '<1..4>s';interval = '<20s|1m>';"
     "<20%render_templates = true>;}"},
    {"reschedule", 8, "counted,!slow reschedule", Scope::group,
     "reschedule {;attempts = 0;unlimited = false;}"},
    {"reschedule", 30, "counted,!slow reschedule", Scope::group,
     "reschedule {;attempts = <1|2|3>;interval = '<1h|2m>';unlimited = false;<@backoff>;}"},
    {"reschedule", 100, "counted,!slow reschedule", Scope::group,
     "reschedule {;attempts = 0;unlimited = true;<@backoff>;}"},
    {"migrate", 100, "service", Scope::group,
     "migrate {;max_parallel = <1|2>;min_healthy_time = '<1..5>s';healthy_deadline = '30s';"
     "<20%health_check = 'task_states'>;}"},
    {"pinned", 10, "service,current,!surge", Scope::job, "migrate {;rebalance = false;}"},
    {"disconnect", 18, "", Scope::group,
     "disconnect {;lost_after = '<15..180>s';replace = <true|true|false>;"
     "reconcile = '<best_score|keep_original|keep_replacement|longest_running>';}"},
    {"stops alone", 20, "counted,!disconnect,!surge", Scope::group,
     "disconnect {;stop_on_client_after = '<20..90>s';}"},
    {"disconnect", 3, "counted,!stops alone,!surge", Scope::group,
     "<max_client_disconnect = '1m'|stop_after_client_disconnect = '30s'|"
     "prevent_reschedule_on_lost = false>"},
    {"migrating", 12, "counted,!surge", Scope::group, "ephemeral_disk {;migrate = true;}"},
    {"disk", 12, "!migrating,!surge", Scope::group,
     "ephemeral_disk {;sticky = true;migrate = <true|false>;size = <500|40000>;}"},
    {"volume", 70, "volume-operator,!surge", Scope::group,
     "volume 'data' {;type = 'host';source = 'data';<|read_only = true|"
     "access_mode = 'single-node-<single|multi>-writer'>;}"},
    {"volume", 70, "volume-operator,counted,!surge", Scope::group,
     "volume 'data' {;type = 'host';source = 'own';sticky = true;}"},
    {"volume", 80, "csi-operator,!surge", Scope::group,
     "volume 'data' {;type = 'csi';source = 'data';attachment_mode = 'file-system';"
     "access_mode = <'multi-node-multi-writer'|'single-node-multi-writer'|"
     "'multi-node-reader-only';read_only = true>;}"},
    {"volume", 6, "!surge", Scope::group,
     "volume 'data' {;type = 'host';source = 'data';read_only = <true|false>;}"},
    {"mount", 100, "volume", Scope::task, "volume_mount {;volume = 'data';destination = '/data';}"},
    {"overlap", 20, "counted,current,!stops alone,!disconnect,!migrating,!disk,!volume",
     Scope::group, "allow_overlap = <true|true|false>"},
    {"scaling", 6, "service", Scope::group, "scaling {;min = 0;max = 20;}"},
    {"group delay", 20, "", Scope::group, "shutdown_delay = '<1..8>s'"},
    {"run limit", 25, "finite", Scope::group, "max_run_duration = '<3..40>s'"},
    {"consul", 6, "current,!finite,!rolling,!crowded", Scope::group, "network {;mode = 'bridge';}"},
    {"proxy", 75, "consul", Scope::group,
     "service {;name = 'meshed';port = '80';"
     "connect {;sidecar_service {;<15%disable_default_tcp_check = true>;};};}"},
    {"gateway", 100, "consul,!proxy", Scope::group,
     "service {;name = 'gate-${JOB}';port = '80';"  // two namespaces must not share the name
     "connect {;gateway {;terminating {;service {;name = 'db';};};};};}"},
    {"deaf proxy", 60, "proxy", Scope::load,
     "tasks: [{name: connect-proxy-meshed, "
     "<hangs_after: 0s|hangs_after: <5..90>s|ready_after: <2..40>s>}]"},
    {"port", 15, "!consul", Scope::group,
     "network {;mode = 'bridge';<20%hostname = 'app';dns {;servers = ['10.0.0.53'];}>;"
     "port 'http' {;to = 80;<30%static = 8080>;};}"},
    {"port", 65, "!consul", Scope::group,
     "network {;port 'http' {;<30%static = <8080|8081>>;};"
     "<30%port 'admin' {;<|to = -1|host_network = 'inner'<50%;static = 8080>|static = 9090;"
     "<70%ignore_collision = true>>;}>;}"},
    {"port", 80, "rolling", Scope::group, "network {;port 'http' {;};}"},
    {"catalog", 70, "port,rolling", Scope::task,
     "service {;name = 'web';provider = 'nomad';port = 'http';check {;type = 'tcp';"
     "interval = '3s';timeout = '1s';check_restart {;limit = 2;grace = '6s';};};}"},
    {"catalog", 35, "port,current,!finite", Scope::group, "<@service>"},
    {"catalog", 55, "port,current,!finite", Scope::task, "<@service>"},
    {"consul", 50, "port,current,!finite,!catalog", Scope::task,
     "service {;name = 'api';port = 'http';tags = ['v1'];canary_tags = ['v2'];"
     "meta {;tier = 'live';};<50%canary_meta {;tier = 'canary';}>;<50%<@check>>;};consul {;}"},
    {"ready", 60, "catalog", Scope::load, "ready_after: <2..5>s"},
    {"prestart", 50, "import", Scope::group, "<@prestart>"},
    {"prestart", 18, "", Scope::group, "<@prestart>"},
    {"sidecar", 20, "", Scope::group,
     "task 'proxy' {;<@helper>;lifecycle {;hook = '<prestart|poststart>';sidecar = true;};"
     "}"},
    {"poststart", 30, "import", Scope::group, "<@poststart>"},
    {"poststart", 14, "", Scope::group, "<@poststart>"},
    {"poststop", 14, "", Scope::group,
     "task 'cleanup' {;<@helper>;lifecycle {;hook = 'poststop';};}"},
    {"second task", 20, "", Scope::group, "task 'worker' {;<@helper>;}"},
    {"slow stages", 30, "stops alone,!second task", Scope::group,
     "task 'front' {;<@helper>;leader = true;kill_timeout = '30s';};task 'store' {;<@helper>;"
     "kill_timeout = '30s';lifecycle {;hook = 'prestart';sidecar = true;};}"},
    {"leader", 50, "second task", Scope::task, "leader = true"},
    {"kill", 25, "", Scope::task, "kill_timeout = '<<1..15>|<1..15>|40>s';kill_signal = 'SIGTERM'"},
    {"task delay", 20, "", Scope::task, "shutdown_delay = '<1..8>s'"},
    {"task restart", 12, "!rolling", Scope::task,
     "restart {;<@attempts>;delay = '<200ms|2s|5s>';interval = '30s';}"},
    {"group meta", 25, "", Scope::group, "meta {;owner = 'group';tier = 'group';}"},
    {"process", 25, "", Scope::task,
     "user = 'app';env {;NODE = '${node.unique.name}';TIER = '${NOMAD_META_tier}';};"
     "meta {;tier = '${meta.rack}';};logs {;max_files = 2;};"
     "action 'flush' {;command = 'flush';}"},
    {"schedule", 8, "service,current", Scope::task,
     "schedule {;cron {;<start = '1 * * * *';end = '0 * * * *'|"
     "start = '2 * * * * *';end = '1 *'>;};}"},
    {"artifact", 10, "", Scope::task, "artifact {;source = 'https://example.com/app.tgz';}"},
    {"identity", 15, "current", Scope::task,
     "identity {;name = 'api';aud = ['example.com'];file = true;ttl = '<20..60>s';"
     "<|change_mode = 'signal';change_signal = 'SIGHUP'>;}"},
    {"vault", 14, "current", Scope::task,
     "vault {;change_mode = <'restart'|'noop'|'signal';change_signal = 'SIGHUP'>;}"},
    {"role", 100, "vault", Scope::load,
     "vault: {token_ttl: <20..60>s<60%, token_max_ttl: <60..90>s>, lease_ttl: <15..40>s}"},
    {"template", 60, "vault", Scope::task, "<@template>"},
    // The data change faster than they settle, so `max` decides.
    {"template", 80, "busy variables,!vault", Scope::task,
     "template {;data = 'config';destination = 'local/config';splay = '1s';"
     "wait {;<min = '2s'|min = '4s';max = '<4..6>s'|min = '8s';max = '9s'>;};"
     "change_mode = <'noop'|'signal';change_signal = 'SIGHUP'>;}"},
    {"template", 25, "variable-writer,!vault", Scope::task,
     "template {;data = 'config';destination = 'local/config';<once = true|change_mode = 'script';"
     "change_script {;command = 'fail';fail_on_error = <true|false>;}>;}"},
    {"template", 60, "variable-writer", Scope::task, "<@template>"},
    {"cpu", 100, "crowded", Scope::resources, "cpu = <900|1300|2000|2500|3500>"},
    {"cpu", 50, "!level 2", Scope::resources, "cores = 1"},
    {"cpu", 8, "", Scope::resources, "cores = <1|2>;<40%numa {;affinity = '<prefer|require>';}>"},
    {"cpu", 100, "", Scope::resources, "cpu = <100|100|500|900|1500|1900>"},
    {"memory", 100, "", Scope::resources,
     "memory = <64|64|256|1500|3000>;<20%memory_max = 3500>;<6%secrets = 8>"},
    {"device", 10, "", Scope::resources,
     "device '<gpu|acme/gpu|acme/gpu/one>' {;count = <1|2>;"
     "<25%constraint {;attribute = '${device.model}';value = '<one|two>';}>;"
     "<50%constraint {;attribute = '${device.attr.memory}';operator = '<<@order>|=|!=>';"
     "value = '<16 GiB|17 GB|16.5 GiB|8000 MiB>';}>;}"},
    {"task port", 20, "!port,!consul", Scope::resources,
     "network {;port 'old' {;<30%static = 8080>;};}"},
    {"run time", 60, "run limit", Scope::load, "run_for: <40..90>s"},
    {"run time", 100, "finite", Scope::load, "run_for: <1..40>s"},
    {"failing", 10, "finite", Scope::load, "exit_code: 1"},
};

}  // namespace

std::span<const JobFeature> job_features() { return feature_table; }

std::string indented(std::string text, std::size_t indent) {
    std::ranges::replace(text, '\'', '"');
    std::istringstream lines{text};
    std::string result;
    for (std::string line; std::getline(lines, line, ';');) {
        if (line == "}") indent -= 2;
        result += std::string(indent, ' ') + line + "\n";
        if (line.ends_with('{')) indent += 2;
    }
    return result;
}

void define_job_blocks(Drawer& draw) {
    // A pattern cannot hold the characters of the operators < and >, so these use HCL's escapes.
    draw.define("order", R"(<\u003c|\u003e><|=>)");
    draw.define(
        "condition",
        "<attribute = '${meta.slots}';operator = '<@order>';value = '<9|10|9.5>'|"
        "attribute = '${meta.rack}';operator = '<@order>';value = 'r<1|2>'|"
        "attribute = '${meta.tool}';operator = '<version|semver>';value = '<<@order>|=|!=> "
        "<1.9.3|1.10.0>'|"
        "attribute = '${meta.beta}';operator = '<version|semver>';value = '<<@order>|<@order>|!=> "
        "<2.0.0-rc.<2|9>|2.0.0|1.0.0-rc.1>'|"
        R"(attribute = '${meta.tool}';version = '~\u003e <1.9.0|1.10>'|)"
        "attribute = '${meta.flags}';operator = 'set_contains<|_any>';value = '<a,b|c|b, c>'|"
        "attribute = '${meta.fast}';operator = '<is_set|is_not_set>'|"
        "attribute = '${meta.fast}';operator = '<=|!=>';value = 'yes'|"
        "attribute = '${node.unique.name}';regexp = 'e-[<13|23>]$'>");
    draw.define("affinity",
                "affinity {;<attribute = '${meta.rack}';value = 'r2'|attribute = '${node.class}';"
                "value = 'small'>;weight = <100|30|-50>;}");
    draw.define("update",
                "max_parallel = <1|1|2|3>;auto_revert = <true|false>;stagger = '3s';"
                "min_healthy_time = '<1..5>s';healthy_deadline = '30s';progress_deadline = '50s';"
                "<15%health_check = '<task_states|manual>'>");
    draw.define("surging update", "update {;max_surge = <1|1|2>;}");
    draw.define("surging drain", "migrate {;max_surge = <1|1|2>;}");
    draw.define("attempts", "attempts = <0;mode = 'fail'|<1|2>;mode = '<fail|delay>'>");
    draw.define("backoff",
                "delay = '<5..15>s';max_delay = '40s';"
                "delay_function = '<constant|exponential|fibonacci>'");
    draw.define("check", "check {;type = <'tcp'|'http';path = '/health'>;<@probes>;}");
    draw.define("probes",
                "interval = '<3..6>s';timeout = '1s';<75%check_restart {;limit = <1|2|3>;"
                "grace = '10s';<30%ignore_warnings = true>;}>");
    draw.define(
        "own check",
        "check {;type = <'tcp'|'http';path = '/health'|'script';command = 'warn';task = 'app'>;"
        "<<@probes>|<@probes>|<@probes>|interval = '3s';timeout = '1s';on_update = "
        "'<ignore|ignore_warnings>'>;"
        "<15%initial_status = '<passing|warning|critical>'>;<20%success_before_passing = 2>;"
        "<25%failures_before_critical = <2|3>;<50%failures_before_warning = 1>>;}");
    draw.define("service",
                "service {;name = 'web';provider = 'nomad';port = 'http';"
                "<50%tags = ['live'];canary_tags = ['canary']>;<15%address = 'web.example.com'>;"
                "<20%weights {;passing = 5;warning = 2;}>;<85%<@own check>>;}");
    draw.define("helper", "driver = 'exec';resources {;cpu = 50;memory = 32;}");
    draw.define("prestart", "task 'init' {;<@helper>;lifecycle {;hook = 'prestart';};}");
    draw.define("poststart", "task 'announce' {;<@helper>;lifecycle {;hook = 'poststart';};}");
    draw.define(
        "template",
        "template {;data = 'config';destination = 'local/config';splay = '<0..5>s';"
        "<30%wait {;min = '<1|3>s';max = '4s';}>;change_mode = <'restart'|'noop'|"
        "'signal';change_signal = 'SIGHUP'|'script';change_script {;command = 'reload';}>;}");
}

}  // namespace drover::sim
