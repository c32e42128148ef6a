#include "agent/client/consul_vault/mesh_access.hpp"

#include "agent/client/task_dir/safe_path.hpp"
#include "drivers/shared/os/run_program.hpp"
#include "engine/base/strings.hpp"
#include "engine/base/text.hpp"
#include "engine/client/task/interpolation.hpp"
#include "engine/schema/objects/services.hpp"
#include "io/curl/curl_request.hpp"
#include "io/disk/whole_file.hpp"

namespace drover::agent::external {
namespace {

constexpr std::size_t tls_file_bytes_max = std::size_t{1} << 20, bootstrap_error_bytes_max = 400;

std::string without_http_scheme(const std::string& address) {
    return address.starts_with("http://") || address.starts_with("https://")
               ? address.substr(address.find("//") + 2)
               : address;
}

tl::unexpected<Error> bootstrap_error(const std::string& output, bool has_token) {
    const auto says = [&](const char* words) { return output.contains(words); };
    std::string text = "`consul connect envoy` has failed: " +
                       clean_text(trimmed(output), bootstrap_error_bytes_max);
    if (says("code: 403"))
        text +=
            has_token
                ? "; give the service's token service:write"
                : "; give the service an identity, or set consul.service_identity on the servers";
    return fail(says("dial ") || says("code: 5") ? Errc::timed_out : Errc::permission_denied, text);
}

}  // namespace

MeshAccess::MeshAccess(const ConsulCluster& cluster, const consul_vault::Attributes& attributes,
                       const std::string& alloc_dir, const consul_vault::TaskName& task)
    : cluster_{cluster},
      grpc_address_{cluster.grpc_address},
      directory_{alloc_dir, task.first},
      task_{task.second} {
    const auto port = [&](const char* key, const char* otherwise) -> std::string {
        const auto found = attributes.find(schema::cluster_attribute("consul", cluster.name, key));
        return ":" + (found == attributes.end() ? otherwise : found->second);
    };
    const std::string& http = cluster.endpoint.address;
    if (grpc_address_.empty())
        grpc_address_ = (http.starts_with("unix:") ? "127.0.0.1" : io::Url::of(http).host) +
                        port("grpc", "8502");
    if (!grpc_address_.contains("://") && grpc_address_.ends_with(port("grpc_tls", "")))
        grpc_address_.insert(0, "https://");
}

MeshAccess::Socket MeshAccess::socket(bool is_native) const {
    return {directory_.shared() + "/tmp",
            "consul_" + (cluster_.name == "default" ? "" : cluster_.name + "_") +
                (is_native ? "http.sock" : "grpc.sock"),
            without_http_scheme(is_native ? cluster_.endpoint.address : grpc_address_)};
}

// A container may run as any user. The parent directories keep other users out.
Result<void> MeshAccess::write_secret(const std::string& name, const std::string& text) const {
    return write_safe_path({directory_.task(task_), "secrets/" + name}, text, {.mode = 0644});
}

MeshAccess::Variables MeshAccess::tls_variables() const {
    const Endpoint& http = cluster_.endpoint;
    Variables variables{{"CONSUL_HTTP_SSL", http.address.starts_with("https:") ? "true" : "false"},
                        {"CONSUL_HTTP_SSL_VERIFY", http.verifies ? "true" : "false"}};
    if (!http.server_name.empty()) variables["CONSUL_TLS_SERVER_NAME"] = http.server_name;
    return variables;
}

std::vector<std::string> MeshAccess::command(const consul_vault::BootstrapProxy& order) const {
    const Endpoint& http = cluster_.endpoint;
    std::vector<std::string> words{"consul", "connect", "envoy"};
    const auto add = [&](const char* flag, const std::string& value) {
        if (!value.empty()) words.insert(words.end(), {flag, value});
    };
    const std::string& own = order.use.grpc_address;
    add("-grpc-addr", !own.empty()           ? own
                      : order.use.is_on_host ? grpc_address_
                                             : "unix://alloc/tmp/" + socket(false).name);
    add("-http-addr", without_http_scheme(http.address));
    add("-admin-bind", order.use.admin_address);
    add("-address", order.use.ready_address);
    add("-proxy-id", order.proxy_id);
    words.emplace_back("-bootstrap");
    if (order.use.role != "proxy") add("-gateway", order.use.role);
    add("-grpc-ca-file", cluster_.grpc_ca_file);
    // Behind a socket, only a CA for gRPC makes the proxy speak TLS.
    if (cluster_.grpc_ca_file.empty() &&
        (own.empty() ? grpc_address_ : own).starts_with("https:")) {
        add("-grpc-ca-file", http.ca_file);
        add("-grpc-ca-path", http.ca_path);
    }
    add("-ca-file", http.ca_file);
    add("-ca-path", http.ca_path);
    add("-client-cert", http.cert_file);
    add("-client-key", http.key_file);
    add("-namespace", order.token.space);
    return words;
}

// The program copies its token into the file, so it must not inherit the agent's. Other users could
// read an argument.
Result<void> MeshAccess::bootstrap(const consul_vault::BootstrapProxy& order) const {
    Variables variables = tls_variables();
    variables.insert({{"PATH", own_variable("PATH")},
                      {"CONSUL_HTTP_TOKEN", order.token.secret},
                      {"CONSUL_HTTP_AUTH", cluster_.endpoint.auth},
                      {"NOMAD_ALLOC_ID", order.task.first}});
    std::vector<std::string> environment;
    for (const auto& [name, value] : variables) environment.push_back(name + "=" + value);
    const auto done =
        drivers::run_to_end(command(order), "", environment, std::chrono::seconds{20});
    if (!done && done.error().code == Errc::not_found)
        return fail(
            Errc::unsupported,
            "the program consul writes a proxy's configuration; install it in the agent's PATH");
    if (!done) return tl::unexpected{done.error()};
    if (done->status == 0) return write_secret("envoy_bootstrap.json", done->output);
    (void)write_safe_path({directory_.shared(), "logs/envoy_bootstrap.stderr.0"}, done->errors,
                          {.mode = 0644});
    return bootstrap_error(done->errors, !order.token.secret.empty());
}

Result<MeshAccess::Variables> MeshAccess::hand_over(const consul_vault::MeshUse& use,
                                                    const std::string& token) const {
    Result<void> done = token.empty() ? Result<void>{} : write_secret("si_token", token);
    if (const std::string name = client::variable_name(use.service); use.role != "native")
        return done.map([&] {
            return Variables{{"NOMAD_ENVOY_ADMIN_ADDR_" + name, use.admin_address},
                             {"NOMAD_ENVOY_READY_ADDR_" + name, use.ready_address}};
        });
    const Endpoint& http = cluster_.endpoint;
    Variables variables = cluster_.shares_ssl ? tls_variables() : Variables{};
    const auto share = [&](const char* variable, const std::string& file, const std::string& name) {
        if (!done || !cluster_.shares_ssl || file.empty()) return;
        done = io::read_whole_file(file, tls_file_bytes_max).and_then([&](const std::string& text) {
            return write_secret(name, text);
        });
        variables[variable] = "/secrets/" + name;
    };
    share("CONSUL_CACERT", http.ca_file, "consul_ca_file.pem");
    share("CONSUL_CLIENT_CERT", http.cert_file, "consul_cert_file.pem");
    share("CONSUL_CLIENT_KEY", http.key_file, "consul_key_file.pem");
    variables["CONSUL_HTTP_ADDR"] = use.is_on_host ? without_http_scheme(http.address)
                                                   : "unix:///alloc/tmp/" + socket(true).name;
    if (!use.is_on_host) variables.emplace("CONSUL_TLS_SERVER_NAME", "localhost");
    if (!token.empty()) variables["CONSUL_HTTP_TOKEN"] = token;
    return done.map([&] { return variables; });
}

}  // namespace drover::agent::external
