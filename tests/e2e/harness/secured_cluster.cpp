#include "tests/e2e/harness/secured_cluster.hpp"

#include <algorithm>
#include <csignal>
#include <cstdlib>
#include <fstream>
#include <stdexcept>
#include <utility>

namespace drover::agent::closing {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t ports_of_member = 3;
constexpr std::size_t log_end_bytes = 4000;

// The directory must be searchable by other users, because tasks run as another user.
fs::path make_cluster_root() {
    std::string pattern =
        (fs::temp_directory_path() / ("drover-guarded-" + std::string(6, 'X'))).string();
    if (::mkdtemp(pattern.data()) == nullptr) throw std::runtime_error{pattern};
    fs::permissions(pattern, fs::perms::others_exec | fs::perms::group_exec, fs::perm_options::add);
    return pattern;
}

std::string list_of_ports(std::size_t first, std::size_t servers) {
    std::string list;
    for (std::size_t i = 0; i < servers; ++i)
        list += "\"127.0.0.1:" + std::to_string(first + (i * ports_of_member)) + "\",";
    return "[" + list + "]";
}

}  // namespace

SecuredCluster::SecuredCluster(std::size_t servers, std::size_t nodes)
    : servers_{servers},
      root_{make_cluster_root()},
      ports_{static_cast<std::uint16_t>((servers + nodes) * ports_of_member)} {
    const std::size_t first = ports_.first();
    std::string server =
        "server {\n enabled = true\n bootstrap_expect = " + std::to_string(servers) + "\n";
    if (servers > 1) {
        server += " server_join {\n retry_interval = \"1s\"\n retry_join = " +
                  list_of_ports(first + 2, servers) + "\n}\n";
    }
    server += "}\n";
    const std::string node = "client {\n enabled = true\n cpu_total_compute = 20000\n servers = " +
                             list_of_ports(first + 1, servers) +
                             "\n options = { \"driver.allowlist\" = \"raw_exec,mock_driver\" }"
                             "\n}\nplugin \"raw_exec\" {\n config {\n enabled = true\n}\n}\n";
    for (std::size_t i = 0; i < servers + nodes; ++i) {
        const auto port = static_cast<std::uint16_t>(first + (i * ports_of_member));
        members_.push_back(
            {{"member-" + std::to_string(i), root_, port, i < servers ? server : node}});
    }
    make_certificates();
}

SecuredCluster::~SecuredCluster() {
    members_.clear();
    cluster::kill_all_that_mention(root_.string());
    std::error_code ignored;
    fs::remove_all(root_, ignored);
}

void SecuredCluster::make_certificates() const {
    const std::string script = R"(cd "$1" && "$0" tls ca create &&
        for role in server client cli; do "$0" tls cert create -$role || exit 1; done)";
    std::string output;
    if (cluster::run({"/bin/sh", "-c", script, DROVER_PROGRAM, root_}, root_, output) != 0)
        throw std::runtime_error{output};
}

std::string SecuredCluster::settings(std::size_t member, const SecurityOptions& security) const {
    std::string text = "log_level = \"INFO\"\n";
    if (security.acl) text += "acl {\n enabled = true\n}\n";
    if (security.audit) text += "audit {\n enabled = true\n}\n";
    if (!security.tls) return text;
    const std::string own =
        root_ / (member < servers_ ? "global-server-nomad" : "global-client-nomad");
    return text + "tls {\n http = true\n rpc = true\n verify_server_hostname = true\n" +
           " verify_https_client = true\n rpc_upgrade_mode = " +
           (security.accepts_plain ? "true" : "false") + "\n ca_file = \"" +
           (root_ / "nomad-agent-ca.pem").string() + "\"\n cert_file = \"" + own +
           ".pem\"\n key_file = \"" + own + "-key.pem\"\n}\n";
}

void SecuredCluster::run(std::size_t member, const SecurityOptions& security) {
    Member& one = members_.at(member);
    if (one.process) {
        one.process->signal(SIGTERM);
        if (!cluster::eventually([&] { return !one.process->runs(); }))
            throw std::runtime_error{one.machine.name() + " does not stop"};
    }
    const fs::path directory = one.machine.directory();
    std::ofstream{directory / "guards.hcl"} << settings(member, security);
    one.security = security;
    one.process = std::make_unique<cluster::Process>(
        std::vector<std::string>{security.program, "agent", "-config", directory / "agent.hcl",
                                 "-config", directory / "guards.hcl"},
        one.machine.log());
}

std::unique_ptr<io::HttpClient> SecuredCluster::connect(std::size_t member) const {
    const Member& one = members_.at(member);
    io::HttpClientOptions options;
    options.address = one.machine.url();
    options.silence_timeout = cluster::patience;
    if (!token.empty()) options.headers.emplace_back("X-Nomad-Token", token);
    if (one.security.tls) {
        options.address.insert(std::string_view{"http"}.size(), "s");
        options.https.files = {root_ / "nomad-agent-ca.pem", "", root_ / "global-cli-nomad.pem",
                               root_ / "global-cli-nomad-key.pem"};
    }
    auto client = io::HttpClient::create(std::move(options));
    if (!client) throw std::runtime_error{client.error().message};
    return std::move(*client);
}

io::HttpResponse SecuredCluster::send(std::size_t member, const std::string& method,
                                      const std::string& target, std::string body) const {
    auto response = connect(member)->request(method, target, std::move(body));
    return response ? std::move(*response) : io::HttpResponse{0, {}, response.error().message};
}

cluster::Json SecuredCluster::get(std::size_t member, const std::string& target) const {
    const io::HttpResponse response = send(member, "GET", target);
    return response.status == 200 ? schema::parse_json(response.body).value_or(cluster::Json{})
                                  : cluster::Json{};
}

bool SecuredCluster::bootstrap() {
    const io::HttpResponse response = send(0, "POST", "/v1/acl/bootstrap");
    if (response.status != 200) return false;
    token = cluster::text(schema::parse_json(response.body).value(), {"SecretID"});
    return true;
}

int SecuredCluster::command(std::size_t member, std::vector<std::string> words,
                            std::string& output) const {
    return members_.at(member).machine.command(std::move(words), output);
}

std::string SecuredCluster::log_tails() const {
    std::string text;
    for (const Member& one : members_) {
        const std::string log = cluster::content_of(one.machine.log());
        text += "---- " + one.machine.name() + "\n" +
                log.substr(log.size() - std::min(log.size(), log_end_bytes));
    }
    return text;
}

}  // namespace drover::agent::closing
