#include "agent/client/fingerprint/platform.hpp"

#include "agent/cloud/metadata.hpp"
#include "engine/consul_vault/json.hpp"
#include "io/disk/durable_file.hpp"

namespace drover::agent {
namespace {

std::string platform_file(const Config& config) {
    return config.client_dir() + "/platform-" + config.cloud + ".json";
}

}  // namespace

Result<std::map<std::string, std::string>> fingerprint_platform(const Config& config) {
    if (config.cloud.empty() || !config.client.fingerprints("env_" + config.cloud)) return {};
    auto found = cloud::platform_attributes(config.cloud);
    if (found)
        (void)io::write_file_durably(
            platform_file(config),
            schema::print_json(schema::JsonValue::Object(found->begin(), found->end())));
    return found;
}

std::map<std::string, std::string> saved_platform(const Config& config) {
    using Json = schema::JsonValue;
    const std::string file = platform_file(config);
    const Json saved = schema::parse_json(io::read_file(file, 0, std::size_t{8} << 20).value_or(""))
                           .value_or(Json{});
    std::map<std::string, std::string> attributes;
    for (const auto& one : consul_vault::members_of(saved))
        attributes[one.first] = consul_vault::text_in(saved, one.first);
    return attributes;
}

}  // namespace drover::agent
