#include "agent/client/network/cni_plugin.hpp"

#include <sys/wait.h>
#include <unistd.h>

#include "drivers/shared/os/run_program.hpp"
#include "engine/base/strings.hpp"
#include "engine/schema/json/json_members.hpp"
#include "io/os/files/posix.hpp"

namespace drover::network {
namespace {

constexpr Duration time_to_answer = std::chrono::seconds{60};

std::string search_path() { return std::string{"PATH="} + system_folders; }

// A plugin reports errors as JSON on stdout. A failure before that point produces plain text.
std::string reason_of(const drivers::ProgramOutput& printed) {
    const auto received = schema::parse_json(printed.output).value_or(schema::JsonValue{});
    const std::string message = schema::text_member(received, "msg");
    const std::string details = schema::text_member(received, "details");
    if (!message.empty()) return message + (details.empty() ? "" : ": " + details);
    const auto text = trimmed_right(printed.errors.empty() ? printed.output : printed.errors, "\n");
    if (!text.empty()) return std::string{text};
    return WIFSIGNALED(printed.status)
               ? "it was ended by signal " + std::to_string(WTERMSIG(printed.status))
               : "it ended with " + std::to_string(WEXITSTATUS(printed.status));
}

}  // namespace

std::optional<std::string> find_plugin(const Folders& folders, const std::string& type) {
    if (!drivers::is_plain_name(type)) return std::nullopt;
    for (const auto& folder : folders) {
        std::string file = folder + "/" + type;
        if (::access(file.c_str(), X_OK) == 0) return file;
    }
    return std::nullopt;
}

Result<schema::JsonValue> call_plugin(const Folders& folders, const std::string& type,
                                      std::string_view command, const Call& call,
                                      const schema::JsonValue& configuration) {
    const auto file = find_plugin(folders, type);
    if (!file) {
        return fail(Errc::not_found, "network plugin \"" + type + "\" is not in " +
                                         joined(folders, ":") +
                                         "; install it, or name its folder in client.cni_path");
    }
    std::vector<std::string> environment{
        search_path(), "CNI_COMMAND=" + std::string{command}, "CNI_CONTAINERID=" + call.container,
        "CNI_IFNAME=" + call.interface, "CNI_PATH=" + joined(folders, ":")};
    if (!call.namespace_path.empty()) environment.push_back("CNI_NETNS=" + call.namespace_path);
    if (!call.arguments.empty()) environment.push_back("CNI_ARGS=" + call.arguments);
    const auto printed = drivers::run_to_end({*file}, schema::print_json(configuration),
                                             environment, time_to_answer);
    const std::string prefix = "network plugin \"" + type + "\": ";
    if (!printed) return fail(printed.error().code, prefix + printed.error().message);
    if (printed->status != 0) return fail(Errc::internal, prefix + reason_of(*printed));
    if (printed->output.find_first_not_of(" \t\r\n") == std::string::npos)
        return schema::JsonValue{};
    auto answer = schema::parse_json(printed->output);
    if (!answer) return fail(Errc::corrupt, prefix + "its answer: " + answer.error().message);
    return answer;
}

Result<std::string> describe_plugin(const std::string& file, Duration timeout) {
    const auto printed = drivers::run_to_end({file}, "", std::vector{search_path()}, timeout);
    if (!printed) return tl::unexpected{printed.error()};
    return printed->errors + printed->output;
}

}  // namespace drover::network
