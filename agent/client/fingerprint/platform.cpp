// See platform.hpp.
#include "agent/client/fingerprint/platform.hpp"

#include "agent/cloud/metadata.hpp"
#include "agent/log/log.hpp"
#include "engine/consul_vault/json.hpp"
#include "io/disk/durable_file.hpp"

namespace drover::agent {

std::map<std::string, std::string> fingerprint_platform(const Config& config) {
    using Json = schema::JsonValue;
    if (config.cloud.empty() || !config.client.fingerprints("env_" + config.cloud)) return {};
    const std::string file = config.client_dir() + "/platform-" + config.cloud + ".json";
    const auto found = cloud::platform_attributes(config.cloud);
    if (found) {
        (void)io::write_file_durably(
            file, schema::print_json(Json::Object(found->begin(), found->end())));
        return *found;
    }
    log(LogLevel::warn, "client.fingerprint",
        "cloud " + config.cloud + ": " + found.error().message +
            "; the platform attributes stay as they were until the agent restarts");
    const Json saved = schema::parse_json(io::read_file(file, 0, std::size_t{8} << 20).value_or(""))
                           .value_or(Json{});
    std::map<std::string, std::string> attributes;
    for (const auto& one : consul_vault::members_of(saved))
        attributes[one.first] = consul_vault::text_in(saved, one.first);
    return attributes;
}

}  // namespace drover::agent
