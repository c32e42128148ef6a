// Draws the jobs of a scenario as job files in HCL. See sections.hpp.
#include <algorithm>

#include "sim/script/draw/job_features.hpp"
#include "sim/script/draw/sections.hpp"

namespace drover::sim {
namespace {

DrawnJob draw_job(Drawer& draw, const DrawnCluster& cluster, std::uint64_t number) {
    using enum JobFeature::Scope;
    const std::string type =
        draw.text("<service|service|service|service|batch|batch|system|<system|sysbatch>>");
    DrawnJob drawn{type + "-" + std::to_string(number), cluster.traits, {}};
    Traits& traits = drawn.traits;
    traits.insert(type);
    if (type.ends_with("batch")) traits.insert("finite");
    if (!type.starts_with("sys")) traits.insert("counted");

    std::map<JobFeature::Scope, std::string> parts;
    if (traits.contains("counted")) parts[group] = draw.text("count = <1|2|2|3|3|4>;");
    for (const JobFeature& feature : job_features()) {
        if (traits.contains(feature.name) || !meets(traits, feature.needs) ||
            !draw.percent(feature.percent))
            continue;
        traits.emplace(feature.name);
        parts[feature.scope] += draw.text(feature.pattern) + ";";
    }
    const std::string body = parts[group] + draw.text("task 'app' {;driver = '<docker|exec>';") +
                             parts[task] + "resources {;" + parts[resources] + "};};";
    std::string hcl = "job '" + drawn.id + "' {;type = '" + type + "';" + parts[job] +
                      "group 'main' {;" + body + "};";
    if (draw.percent(12)) hcl += "group 'other' {;" + body + "};";
    const std::string keys = draw.text("at: <1..20>s;may_wait: true;") + parts[load] + "hcl: |";
    drawn.yaml = "  - job:\n" + indented(keys, 6) + indented(hcl + "}", 8);
    return drawn;
}

// Returns an item of `load` for a job that no row of the features changes.
std::string fixed_job(Drawer& draw, std::string_view pattern) {
    return "  - job:\n" + indented("may_wait: true;hcl: |", 6) + indented(draw.text(pattern), 8);
}

}  // namespace

std::vector<DrawnJob> draw_jobs(Drawer draw, const DrawnCluster& cluster) {
    constexpr std::array job_counts{1U, 1U, 2U, 2U, 2U, 3U, 4U};
    define_job_blocks(draw);
    const std::uint64_t count =
        std::max(draw.one_of(job_counts), cluster.traits.contains("crowded") ? 3U : 1U);
    std::vector<DrawnJob> jobs;
    while (jobs.size() < count) jobs.push_back(draw_job(draw, cluster, jobs.size() + 1));
    return jobs;
}

std::string draw_csi_jobs(Drawer draw) {
    constexpr std::string_view plugin =
        "job 'plugin' {;type = 'system';priority = 100;group 'main' {;<@restart>;"
        "task 'plugin' {;<@helper>;csi_plugin {;id = '<@plugin>';type = 'monolith';};};"
        "};}";
    constexpr std::string_view writer =
        "job 'writer' {;update {;min_healthy_time = '1s';};group 'main' {;<@restart>;"
        "<40%disconnect {;stop_on_client_after = '<20..60>s';}>;"
        "volume 'db' {;type = 'csi';source = 'db';attachment_mode = 'file-system';"
        "access_mode = 'single-node-writer';};task 'app' {;<@helper>;};};}";
    define_job_blocks(draw);
    draw.define("restart",
                "restart {;attempts = 10;delay = '1s';interval = '30s';mode = 'delay';}");
    draw.define("plugin", "<files|disks|disks|lax|lax|forgetful|forgetful>");
    const std::string yaml = fixed_job(draw, plugin);
    return yaml + fixed_job(draw, writer);
}

std::string draw_singleton(Drawer draw) {
    constexpr std::string_view job =
        "job 'single' {;group 'main' {;disconnect {;stop_on_client_after = '<60..100>s';};"
        "reschedule {;attempts = 0;unlimited = true;<@backoff>;};update {;<@update>;};"
        "task 'app' {;<@helper>;};<40%task 'front' {;<@slow>;leader = true;};task 'work' "
        "{;<@slow>;};"
        "task 'store' {;<@slow>;lifecycle {;hook = 'prestart';sidecar = true;};}>;};}";
    define_job_blocks(draw);
    draw.define("slow", "<@helper>;kill_timeout = '30s'");
    return fixed_job(draw, job);
}

std::string draw_quota_rivals(Drawer draw) {
    constexpr std::string_view major =
        "job 'major' {;namespace = 'rivals';priority = 90;group 'main' {;count = 2;<@rules>;"
        "<50%disconnect {;<stop_on_client_after = '<20..40>s'|lost_after = '<40..180>s'>;}>;"
        "task 'app' {;driver = 'exec';resources {;cpu = 50;memory = 200;};};};}";
    constexpr std::string_view minor =
        "job 'minor' {;namespace = 'rivals';priority = 10;group 'main' {;<@rules>;"
        "<25%migrate {;max_surge = 1;min_healthy_time = '1s';}>;"
        "task 'app' {;driver = 'exec';resources {;cpu = 50;memory = 100;};};};}";
    define_job_blocks(draw);
    draw.define("rules",
                "restart {;attempts = 0;mode = 'fail';};<40%shutdown_delay = '<1..20>s'>;"
                "reschedule {;<attempts = 1;interval = '1h';unlimited = false|"
                "attempts = 0;unlimited = true|attempts = 0;unlimited = true>;<@backoff>;};"
                "update {;min_healthy_time = '1s';healthy_deadline = '15s';"
                "progress_deadline = '20s';auto_revert = <true|false|false>;"
                "<25%canary = <1|2>;auto_promote = true>;}");
    const std::string yaml = fixed_job(draw, major);
    return yaml + fixed_job(draw, minor);
}

std::string draw_racers(Drawer draw) {
    constexpr std::string_view job =
        "job '<@id>' {;namespace = '<@id>';<25%all_at_once = true>;group 'main' {;count = <1|1|2>;"
        "<@port>;restart {;attempts = 0;mode = 'fail';};"
        "reschedule {;attempts = 0;unlimited = true;<@backoff>;};update {;<@update>;};"
        "task 'app' {;driver = 'exec';resources {;memory = 100;<@units>;};};};}";
    define_job_blocks(draw);
    const std::string prize = draw.text("<port|port|device|device|cores>");
    draw.define("port", prize == "port" ? "network {;port 'http' {;static = 7070;};}" : "");
    draw.define("units", prize == "cores"    ? "cores = 1"
                         : prize == "device" ? "cpu = 50;device 'gpu' {;count = <1|2>;}"
                                             : "cpu = 50");
    std::string yaml;
    for (const char* const id : {"left", "right"}) {
        draw.define("id", id);
        yaml += fixed_job(draw, job);
    }
    return yaml;
}

// Capacity that a job cannot use for lack of a port must go on to the jobs behind it.
std::string draw_queue(Drawer draw) {
    constexpr std::string_view job =
        "job '<@id>' {;type = 'batch';priority = <30|50|50|70>;group 'main' {;count = <1|1|2>;"
        "<40%network {;port 'http' {;static = 6060;};}>;"
        "<25%constraint {;attribute = '${node.<class}';value = 'large|unique.name}';value = "
        "'node-1>';}>;task 'app' {;driver = 'exec';resources {;cpu = <900|1500|1900>;memory = 64;};"
        "};};}";
    std::string yaml;
    for (const char* const id : {"early", "late"}) {
        draw.define("id", id);
        const std::string keys = draw.text(
            "at: <6..14>s;copies: <3..6>;<60%apart: <20..1000>ms>;run_for: <2..15>s;may_wait: "
            "true;hcl: |");
        yaml += "  - job:\n" + indented(keys, 6) + indented(draw.text(job), 8);
    }
    return yaml;
}

std::string draw_roamer(Drawer draw) {
    constexpr std::string_view job =
        "job 'roamer' {;group 'main' {;count = <1|2>;disconnect {;lost_after = '10m';"
        "<15%replace = false>;reconcile = "
        "'<best_score|keep_original|keep_replacement|longest_running>';};"
        "reschedule {;attempts = 0;unlimited = true;<@backoff>;};update {;<@update>;};"
        "task 'app' {;<@helper>;};};}";
    define_job_blocks(draw);
    return fixed_job(draw, job);
}

std::string draw_trio(Drawer draw) {
    constexpr std::string_view job =
        "job 'trio' {;group 'main' {;count = 3;"
        "reschedule {;attempts = 0;unlimited = true;<@backoff>;};"
        "update {;<@health>;progress_deadline = '50s';};migrate {;<@health>;};"
        "task 'app' {;<@helper>;};};}";
    define_job_blocks(draw);
    draw.define("health", "min_healthy_time = '<1..4>s';healthy_deadline = '30s'");
    return fixed_job(draw, job);
}

}  // namespace drover::sim
