// Rules of services and their checks.
#include <algorithm>

#include "engine/jobspec/canonicalise.hpp"
#include "engine/jobspec/validator.hpp"

namespace drover::jobspec {
namespace {

using time_unit::second;

// RFC 1123: letters, digits and dashes, at most 63, no dash at either end. What is interpolated on
// the node counts as one letter.
bool is_service_name(std::string_view name) {
    std::string plain;
    for (std::size_t at = 0; at < name.size(); ++at) {
        if (name.substr(at).starts_with("${")) {
            at = std::min(name.find('}', at), name.size() - 1);
            plain += 'x';
        } else {
            plain += name[at];
        }
    }
    return is_name(plain, "-", 63) && !plain.starts_with('-') && !plain.ends_with('-');
}

void validate_check_restart(const schema::ServiceCheck& check, Findings findings) {
    findings.require(check.check_restart().limit() >= 0, "limit must not be negative");
    findings.require(check.check_restart().grace() >= 0, "grace must not be negative");
    const bool ignored = check.on_update() == "ignore";
    findings.require(!ignored || !check.has_check_restart(),
                     "check_restart has no effect with on_update = \"ignore\"");
    findings.require(check.on_update() != "ignore_warnings" || !check.has_check_restart() ||
                         check.check_restart().ignore_warnings(),
                     "on_update = \"ignore_warnings\" needs check_restart.ignore_warnings = true");
}

void validate_check_details(const schema::ServiceCheck& check, Findings findings) {
    findings.require(check.success_before_passing() >= 0 && check.failures_before_critical() >= 0 &&
                         check.failures_before_warning() >= 0,
                     "success_before_passing, failures_before_critical and failures_before_warning "
                     "must not be negative");
    findings.require(is_one_of(check.address_mode(), {"", "host", "driver", "alloc", "alloc_ipv6"}),
                     "address_mode " + quoted(check.address_mode()) +
                         " is not known: it must be host, driver, alloc or alloc_ipv6");
    findings.require(
        check.type() != "http" || is_one_of(check.protocol(), {"", "http", "https"}),
        "protocol " + quoted(check.protocol()) + " is not known: it must be http or https");
}

// The catalogue of provider nomad has no place for these.
void warn_of_consul_parts(const schema::Service& service, Findings findings) {
    const auto name = [&findings](bool is_there, std::string_view part) {
        if (is_there) findings.warning(std::string{part} + " has no effect with provider nomad");
    };
    name(!service.meta().empty(), "meta");
    name(!service.canary_meta().empty(), "canary_meta");
    name(!service.tagged_addresses().empty(), "tagged_addresses");
    name(service.enable_tag_override(), "enable_tag_override");
    name(!service.kind().empty(), "kind");
    name(service.has_identity(), "identity");
}

void validate_check(const schema::Service& service, const schema::ServiceCheck& check,
                    bool of_group, Findings findings) {
    const std::string& type = check.type();
    findings.require(
        is_one_of(type, {"tcp", "http", "grpc", "script"}),
        "type " + quoted(type) + " is not known: it must be tcp, http, grpc or script");
    findings.require(
        check.interval() >= second,
        "interval " + duration_text(Duration{check.interval()}) + " must be at least 1s");
    findings.require(
        check.timeout() >= second,
        "timeout " + duration_text(Duration{check.timeout()}) + " must be at least 1s");
    findings.require(type != "http" || !check.path().empty(), "a check by http needs a path");
    const bool has_port = !check.port_label().empty() || !service.port_label().empty();
    findings.require(type == "script" || has_port || check.expose(),
                     "a check by " + type + " needs a port, here or in the service");
    findings.require(type != "script" || !check.command().empty(),
                     "a check by script needs a command");
    const bool has_task = !check.task_name().empty() || !service.task_name().empty();
    findings.require(type != "script" || !of_group || has_task,
                     "a check by script in a group needs the task to run it in");
    findings.require(is_one_of(check.initial_status(), {"", "passing", "warning", "critical"}),
                     "initial_status " + quoted(check.initial_status()) +
                         " is not known: it must be passing, warning or critical");
    findings.require(
        is_one_of(check.on_update(), {"", "require_healthy", "ignore_warnings", "ignore"}),
        "on_update " + quoted(check.on_update()) +
            " is not known: it must be require_healthy, ignore_warnings or ignore");
    findings.require(!check.expose() || (of_group && is_one_of(type, {"http", "grpc"})),
                     "expose is for http and grpc checks of services of the group only");
    validate_check_restart(check, findings.at("check_restart"));
    validate_check_details(check, findings);
}

void validate_service(const schema::Service& service, bool of_group, Findings findings) {
    findings.require(is_service_name(service.name()),
                     "a name has letters, digits and dashes, at most 63, and no dash at its ends");
    findings.require(
        is_one_of(service.provider(), {"consul", "nomad"}),
        "provider " + quoted(service.provider()) + " is not known: it must be consul or nomad");
    findings.require(
        is_one_of(service.address_mode(), {"auto", "host", "driver", "alloc", "alloc_ipv6"}),
        "address_mode " + quoted(service.address_mode()) + " is not known");
    findings.require(service.provider() != "nomad" || !service.has_connect(),
                     "provider nomad does not support connect");
    if (service.provider() == "nomad") warn_of_consul_parts(service, findings);
    findings.require(service.address().empty() || service.address_mode() == "auto",
                     "address needs address_mode auto, not " + quoted(service.address_mode()));
    findings.require(service.weights().passing() >= 0 && service.weights().warning() >= 0,
                     "weights must not be negative");
    for (const schema::ServiceCheck& check : service.checks()) {
        validate_check(service, check, of_group, findings.at("check " + quoted(check.name())));
    }
}

void validate_named_tasks(const schema::TaskGroup& group, const schema::Service& service,
                          Findings findings) {
    if (service.has_connect()) return;  // it may name its sidecar
    std::set<std::string> named{service.task_name()};
    for (const schema::ServiceCheck& check : service.checks()) named.insert(check.task_name());
    named.erase("");
    for (const schema::Task& task : group.tasks()) named.erase(task.name());
    for (const std::string& name : named) {
        findings.require(name.find("${") != std::string::npos,
                         "task " + quoted(name) + " is no task of the group");
    }
}

bool is_number(std::string_view text) {
    return !text.empty() && text.find_first_not_of("0123456789") == std::string_view::npos;
}

}  // namespace

void validate_services(const schema::TaskGroup& group, const schema::Task* task,
                       const schema::DeclaredPorts& ports, Findings findings) {
    schema::DeclaredPorts own_ports;
    if (task == nullptr) {
        validate_connect(group, ports, findings);
    } else {
        for (const auto& network : task->resources().networks())
            schema::add_ports(network, own_ports);
    }
    std::set<std::pair<std::string, std::string>> seen;
    for (const schema::Service& service : task == nullptr ? group.services() : task->services()) {
        Findings of_one = findings.at("service " + quoted(service.name()));
        of_one.require(seen.emplace(service.name(), service.port_label()).second,
                       "another service has the same name and port");
        validate_service(service, task == nullptr, of_one);
        validate_named_tasks(group, service, of_one);
        const std::string& label = service.port_label();
        const bool by_driver = service.address_mode() == "driver" || is_number(label) ||
                               label.find("${") != std::string::npos || service.has_connect();
        of_one.require(label.empty() || by_driver || ports.find(label) != nullptr ||
                           own_ports.find(label) != nullptr,
                       "port " + quoted(label) + " is no port of the group's network");
    }
}

}  // namespace drover::jobspec
