// Clones repositories by running git.

#include <cstdlib>
#include <fstream>
#include <vector>

#include "agent/client/artifacts/getter/steps.hpp"
#include "agent/client/artifacts/getter/url_text.hpp"
#include "engine/base/base64.hpp"
#include "engine/base/text.hpp"
#include "io/os/file_status.hpp"
#include "io/os/files/posix.hpp"
#include "io/os/process.hpp"
#include "io/os/processes/spawn.hpp"

namespace drover::agent::fetch {
namespace {

constexpr const char* log_file = "git.log";

// Returns the last relevant line of git's output, which holds its error message.
std::string last_line() {
    std::ifstream in{log_file};
    std::string last;
    for (std::string line; std::getline(in, line);) {
        if (line.ends_with('\r')) line.pop_back();
        // The rest is generic advice. ssh has printed the real cause on the line before.
        if (!last.empty() && line.starts_with("fatal: Could not read from remote")) break;
        if (!line.empty() && !line.starts_with("hint:")) last = line;
    }
    return clean_text(last, 300);
}

void git(std::vector<std::string> arguments, const Source& source) {
    arguments.insert(arguments.begin(),
                     {"git", "-c", "core.hooksPath=/dev/null", "-c", "protocol.file.allow=never",
                      "-c", "protocol.ext.allow=never"});
    const drivers::UniqueFd log{os::open_file(log_file, O_WRONLY | O_CREAT | O_TRUNC)};
    const auto child = drivers::spawn_program(
        {std::move(arguments), {drivers::Spawn::null_device, log.get(), log.get()}, std::nullopt});
    if (!child) give_up("git cannot be started; install it on this node", false);
    if (drivers::wait_for_child(*child) == 0) return;
    const std::string said = last_line();
    const bool is_host_unknown = said.starts_with("Host key verification failed");
    give_up("git could not fetch " + source.shown() + ": " +
            (is_host_unknown ? "the server's host key is unknown or has changed; add it to "
                               "/etc/ssh/ssh_known_hosts on this node"
                             : (said.empty() ? "it failed" : said) +
                                   "; check the URL, `ref` and the rights of its key"));
}

// ssh uses the first value of each option, so options in the operator's GIT_SSH_COMMAND override
// the ones that are appended here.
void use_key(const Source& source, const std::string& known_hosts) {
    std::ofstream{"known_hosts"} << known_hosts;
    const char* const passed_on = std::getenv("GIT_SSH_COMMAND");
    std::string ssh = passed_on != nullptr && *passed_on != '\0' ? passed_on : "ssh";
    ssh += R"( -o BatchMode=yes -o StrictHostKeyChecking=yes)"
           R"( -o "UserKnownHostsFile=\"$HOME/known_hosts\"")";
    if (!source.ssh_key.empty()) {
        const auto key = base64_decoded(source.ssh_key);
        if (!key) give_up("sshkey: it is no base64 of a private key", false);
        std::ofstream{"key"} << *key;
        os::set_mode("key", 0600);
        ssh += " -o IdentitiesOnly=yes -i \"$HOME/key\"";
    }
    os::set_variable("GIT_SSH_COMMAND", ssh);
}

}  // namespace

void clone(const FetchRequest& request, const Source& source, const std::string& known_hosts,
           const std::string& into) {
    use_key(source, known_hosts);
    os::set_variable("GIT_TERMINAL_PROMPT", "0");
    if (request.insecure) os::set_variable("GIT_SSL_NO_VERIFY", "1");
    std::vector<std::string> command{"clone", "--quiet"};
    if (source.depth > 0) {
        command.insert(command.end(), {"--depth", std::to_string(source.depth)});
        if (!source.ref.empty()) command.insert(command.end(), {"--branch", source.ref});
    }
    command.insert(command.end(), {"--", escaped_url(source.url), into});
    git(std::move(command), source);
    if (!source.ref.empty() && source.depth == 0)
        git({"-C", into, "checkout", "--quiet", source.ref}, source);
    if (::access((into + "/.gitmodules").c_str(), F_OK) == 0)
        git({"-C", into, "submodule", "update", "--quiet", "--init", "--recursive"}, source);
}

}  // namespace drover::agent::fetch
