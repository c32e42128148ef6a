#include "agent/client/volumes/program_plugin.hpp"

#include <sys/wait.h>
#include <unistd.h>

#include "agent/client/network/cni_plugin.hpp"
#include "drivers/shared/os/run_program.hpp"
#include "engine/base/quoted.hpp"
#include "engine/base/text.hpp"
#include "engine/jobspec/host_volume.hpp"
#include "engine/schema/json/json_members.hpp"
#include "engine/schema/json_value.hpp"
#include "engine/state/types.hpp"

namespace drover::agent::volumes {
namespace {

using Variables = std::map<std::string, std::string>;
using schema::JsonValue;

constexpr Duration fingerprint_timeout = std::chrono::seconds{5};
constexpr std::size_t reason_bytes_max = 500, version_bytes_max = 64;

// Scripts trace their commands, so the cause is at the end of their error output.
std::string failure_of(const drivers::ProgramOutput& printed) {
    std::string text =
        schema::text_member(schema::parse_json(printed.output).value_or(JsonValue{}), "error");
    if (text.empty()) text = printed.errors.substr(0, printed.errors.find_last_not_of("\r\n") + 1);
    const std::string end = WIFSIGNALED(printed.status)
                                ? "was killed by signal " + std::to_string(WTERMSIG(printed.status))
                                : "exited with " + std::to_string(WEXITSTATUS(printed.status));
    return text.empty() ? end : end + ": " + repaired_utf8(tail_text(text, reason_bytes_max));
}

Result<std::string> call_program(const Directories& directories, const std::string& name,
                                 const std::string& operation, Variables variables) {
    if (!jobspec::is_volume_plugin_name(name))
        return fail(Errc::invalid_argument,
                    "a plugin's name may have only letters, digits and -_.");
    const std::string file = directories.plugins + "/" + name;
    if (::access(file.c_str(), X_OK) != 0)
        return fail(Errc::not_found, "no such plugin: " + drover::quoted(name) +
                                         "; install it as an executable file in " +
                                         directories.plugins);
    variables.insert({{"DHV_OPERATION", operation},
                      {"DHV_VOLUMES_DIR", directories.volumes},
                      {"DHV_PLUGIN_DIR", directories.plugins}});
    if (operation == "fingerprint")
        return output_of({file, operation}, variables, fingerprint_timeout);
    return output_of({file, operation}, variables);
}

Variables variables_of(const schema::HostVolume& volume) {
    JsonValue parameters = JsonValue::Object{};
    for (const schema::StringPair& pair : volume.parameters())
        parameters.set(pair.key(), pair.value());
    return {{"DHV_NAMESPACE", volume.namespace_()},
            {"DHV_VOLUME_NAME", volume.name()},
            {"DHV_VOLUME_ID", state::to_uuid(volume.id()).text()},
            {"DHV_NODE_ID", state::to_uuid(volume.node_id()).text()},
            {"DHV_NODE_POOL", volume.node_pool()},
            {"DHV_PARAMETERS", schema::print_json(parameters)}};
}

tl::unexpected<Error> wrong_output(const std::string& output, const std::string& example) {
    return fail(Errc::corrupt, "the plugin printed " + drover::quoted(output) +
                                   "; it must print only JSON such as " + example);
}

}  // namespace

Result<std::string> output_of(std::vector<std::string> command, const Variables& variables,
                              Duration timeout) {
    std::vector<std::string> environment{std::string{"PATH="} + network::system_folders};
    for (const auto& [name, value] : variables) environment.push_back(name + "=" + value);
    const std::string program = command.front();
    auto printed = drivers::run_to_end(std::move(command), "", environment, timeout);
    if (!printed) return tl::unexpected{printed.error()};
    if (printed->status != 0) return fail(Errc::internal, program + " " + failure_of(*printed));
    return std::move(printed->output);
}

Result<std::string> version_of_program(const Directories& directories, const std::string& name) {
    auto output = call_program(directories, name, "fingerprint", {});
    if (!output) return output;
    const std::string version =
        schema::text_member(schema::parse_json(*output).value_or(JsonValue{}), "version");
    if (version.empty() || version.size() > version_bytes_max)
        return wrong_output(*output, R"({"version": "1.0.0"})");
    return version;
}

Result<Created> create_by_program(const Directories& directories,
                                  const schema::HostVolume& volume) {
    Variables variables = variables_of(volume);
    variables["DHV_CAPACITY_MIN_BYTES"] = std::to_string(volume.requested_capacity_min_bytes());
    variables["DHV_CAPACITY_MAX_BYTES"] = std::to_string(volume.requested_capacity_max_bytes());
    const auto output =
        call_program(directories, volume.plugin_id(), "create", std::move(variables));
    if (!output) return tl::unexpected{output.error()};
    const JsonValue result = schema::parse_json(*output).value_or(JsonValue{});
    const std::string path = schema::text_member(result, "path");
    const auto bytes = schema::integer_member(result, "bytes");
    if (path.empty() || path.contains('\0') || (!bytes && result.find("bytes") != nullptr))
        return wrong_output(*output, R"({"path": "/srv/data", "bytes": 0})");
    return Created{path, bytes.value_or(0)};
}

Result<void> delete_by_program(const Directories& directories, const schema::HostVolume& volume) {
    Variables variables = variables_of(volume);
    // A script may run `rm -rf "$DHV_CREATED_PATH"/*`, so the variable is never empty.
    variables["DHV_CREATED_PATH"] = volume.host_path().empty()
                                        ? directories.volumes + "/" + variables["DHV_VOLUME_ID"]
                                        : volume.host_path();
    return call_program(directories, volume.plugin_id(), "delete", std::move(variables))
        .map([](const std::string&) {});
}

}  // namespace drover::agent::volumes
