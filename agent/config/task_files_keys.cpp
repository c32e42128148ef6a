// Parses and validates the settings of task_files.hpp.
#include "agent/config/task_files_keys.hpp"

#include <array>
#include <utility>

#include "agent/config/blocks/byte_size.hpp"
#include "engine/base/strings.hpp"
#include "io/os/path.hpp"

namespace drover::agent {
namespace {

void read_wait(ConfigBlock& block, Duration& min, Duration& max) {
    block.read("min", min);
    block.read("max", max);
    if (min < Duration{}) block.refuse("min", "must not be negative");
    if (max < Duration{}) block.refuse("max", "must not be negative");
    if (max > Duration{} && min > max) block.refuse("min", "must not be more than max");
    block.finish();
}

void read_retry(ConfigBlock& parent, std::string_view key, TemplateRetry& retry) {
    auto block = parent.block(key);
    if (!block) return;
    block->read_number("attempts", retry.attempts, 0, 1'000'000'000);
    block->read("backoff", retry.backoff);
    block->read("max_backoff", retry.max_backoff);
    if (retry.backoff < Duration{}) block->refuse("backoff", "must not be negative");
    if (retry.max_backoff < Duration{}) block->refuse("max_backoff", "must not be negative");
    if (retry.max_backoff > Duration{} && retry.backoff > retry.max_backoff)
        block->refuse("backoff", "must not be more than max_backoff");
    block->finish();
}

void read_lookup_rules(ConfigBlock& block, TemplateRules& rules) {
    block.read("block_query_wait", rules.block_query_wait);
    if (rules.block_query_wait < Duration{})
        block.refuse("block_query_wait", "must not be negative");
    if (rules.block_query_wait == Duration{})
        rules.block_query_wait = TemplateRules{}.block_query_wait;
    (void)block.has("max_stale");  // applies only to Consul, so read_clusters() reads it
    read_retry(block, "nomad_retry", rules.nomad_retry);
    read_retry(block, "consul_retry", rules.consul_retry);
    read_retry(block, "vault_retry", rules.vault_retry);
}

void read_templates(ConfigBlock& block, TemplateRules& rules, std::vector<std::string>& ignored) {
    std::vector<std::string> denied;
    block.read("function_blacklist", denied);
    block.read("function_denylist", denied);
    if (!denied.empty()) rules.denied = std::move(denied);
    block.read("disable_file_sandbox", rules.reads_anywhere);
    if (auto wait = block.block("wait")) {
        read_wait(*wait, rules.wait.min, rules.wait.max);
        rules.has_wait_block = true;
    }
    if (auto bounds = block.block("wait_bounds"))
        read_wait(*bounds, rules.wait_min_least, rules.wait_max_most);
    read_lookup_rules(block, rules);
    block.read("use_client_consul_token", rules.uses_agent_consul_token);
    block.accept({"vault_default_lease_duration"}, ignored);
    block.finish();
}

void read_size(ConfigBlock& block, std::string_view key, std::int64_t& target) {
    std::string text = std::to_string(target / 1'000'000'000) + "GB";
    block.read(key, text);
    target = parse_byte_size(text).value_or(0);
    if (target <= 0) block.refuse(key, "\"" + text + "\" is not a size; write it like 100GB");
}

void read_artifacts(ConfigBlock& block, ArtifactRules& rules, std::vector<std::string>& ignored) {
    block.read("http_read_timeout", rules.http_timeout);
    block.read("git_timeout", rules.git_timeout);
    block.read("s3_timeout", rules.s3_timeout);
    read_size(block, "http_max_size", rules.download_bytes_max);
    read_size(block, "decompression_size_limit", rules.unpacked_bytes_max);
    block.read_number("decompression_file_count_limit", rules.unpacked_files_max, 1, 1'000'000'000);
    std::string names;
    block.read("set_environment_variables", names);
    for (const std::string_view name : split(names, ',', EmptyParts::skip))
        rules.environment.emplace_back(name);
    block.accept({"gcs_timeout", "hg_timeout", "disable_artifact_inspection",
                  "disable_filesystem_isolation", "filesystem_isolation_extra_paths"},
                 ignored);
    block.finish();
}

}  // namespace

void read_task_file_settings(ConfigBlock& block, ClientBlock& client,
                             std::vector<std::string>& ignored) {
    if (auto templates = block.block("template"))
        read_templates(*templates, client.templates, ignored);
    if (auto artifacts = block.block("artifact"))
        read_artifacts(*artifacts, client.artifacts, ignored);
    block.read("host_volumes_dir", client.host_volumes_dir);
    block.read("host_volume_plugin_dir", client.host_volume_plugin_dir);
    block.read("common_plugin_dir", client.common_plugin_dir);
    std::vector<std::string> allowed_env;
    block.read("secret_plugin_env_allowlist", allowed_env);
    if (block.has("secret_plugin_env_allowlist")) client.secret_plugin_env_allowlist = allowed_env;
    block.read("gc_volumes_on_node_gc", client.gc_volumes_on_node_gc);
    for (auto& [name, volume] : block.labelled("host_volume")) {
        HostVolume& one = client.host_volumes[name];
        volume.read("path", one.path);
        volume.read("read_only", one.read_only);
        if (!os::is_absolute(one.path))
            volume.refuse("path", "must be the absolute path of a folder or file");
        volume.finish();
    }
}

}  // namespace drover::agent
