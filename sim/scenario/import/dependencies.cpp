#include "sim/scenario/import/dependencies.hpp"

#include <re2/re2.h>

#include <numeric>

#include "engine/base/strings.hpp"
#include "engine/schema/objects/mesh.hpp"
#include "engine/schema/pairs.hpp"
#include "engine/schema/task.pb.h"
#include "engine/schema/value.pb.h"

namespace drover::sim {
namespace {

bool is_listed_name(const std::string& name) {
    static const RE2 pattern{R"([\w-]{1,63}|\*)"};
    return RE2::FullMatch(name, pattern);
}

std::set<std::string> upstreams_of(const schema::Task& task, const schema::TaskGroup& group) {
    std::set<std::string> names = services_listed_in(task, upstreams_key);
    const schema::Service* const service = schema::mesh_service_of(group, task);
    if (service == nullptr) return names;
    const schema::ConsulProxy& proxy = service->connect().sidecar_service().proxy();
    for (const auto& one : proxy.upstreams())
        names.insert(is_listed_name(one.destination_name()) ? one.destination_name() : "*");
    if (proxy.has_transparent_proxy()) names.insert("*");
    return names;
}

void list_services(schema::Task& task, const char* key, const std::set<std::string>& names) {
    if (!names.empty()) schema::add_pair(*task.mutable_meta(), key, joined(names, " "));
}

void for_each_service(const schema::TaskGroup& group, auto visit) {
    std::ranges::for_each(group.services(), visit);
    for (const schema::Task& task : group.tasks()) std::ranges::for_each(task.services(), visit);
}

bool is_registered_in_consul(const schema::Service& service) {
    return service.provider() != "nomad" || std::ranges::count(service.tags(), consul_tag) != 0;
}

bool declares_port(const auto& networks, const std::string& label) {
    return std::ranges::any_of(networks, [&](const schema::NetworkResource& one) {
        return std::ranges::count(one.reserved_ports(), label, &schema::Port::label) != 0 ||
               std::ranges::count(one.dynamic_ports(), label, &schema::Port::label) != 0;
    });
}

// A port that only the driver or an interpolation knows becomes a number.
std::string simulated_port(const schema::TaskGroup& group, const std::string& label) {
    const auto is_of_task = [&](const schema::Task& task) {
        return declares_port(task.resources().networks(), label);
    };
    if (label.empty() || schema::port_number(label) != 0 ||
        declares_port(group.networks(), label) || std::ranges::any_of(group.tasks(), is_of_task))
        return label;
    const auto add = [](unsigned sum, unsigned char c) { return (sum * 31 + c) % 65'535; };
    return std::to_string(1 + std::accumulate(label.begin(), label.end(), 0U, add));
}

schema::Template template_like(const schema::Template& original, int number) {
    schema::Template copy;
    copy.set_dest_path("local/template-" + std::to_string(number));
    const std::string& mode = original.change_mode();
    copy.set_change_mode(is_one_of(mode, {"noop", "signal", "script"}) ? mode : "restart");
    if (mode == "script") copy.mutable_change_script()->set_command("simulated");
    copy.set_once(original.once());
    copy.set_envvars(original.envvars());
    copy.set_rolling(original.rolling());
    if (original.has_splay()) copy.set_splay(original.splay());
    if (original.has_wait()) *copy.mutable_wait() = original.wait();
    copy.DiscardUnknownFields();
    return copy;
}

}  // namespace

std::set<std::string> services_listed_in(const schema::Task& task, const char* key) {
    std::set<std::string> names;
    for (const schema::StringPair& pair : task.meta()) {
        if (pair.key() != key) continue;
        for (const std::string& name : split<std::string>(pair.value(), ' ')) {
            if (is_listed_name(name)) names.insert(name);
        }
    }
    return names;
}

void Dependencies::learn(const state::StateView& view, bool is_imported) {
    if (!is_imported) view_ = view;
    for (const state::JobPtr& job : view.jobs()) learn(*job);
}

void Dependencies::learn(const schema::Job& job) {
    for (const schema::TaskGroup& group : job.task_groups()) {
        for_each_service(group, [&](const schema::Service& service) {
            if (is_registered_in_consul(service))
                consul_namespaces_[service.name()].insert(job.namespace_());
            registered_tags_.insert(service.tags().begin(), service.tags().end());
            registered_tags_.insert(service.canary_tags().begin(), service.canary_tags().end());
        });
        for (const schema::Task& task : group.tasks()) {
            for (const schema::Template& block : task.templates()) {
                const TemplateReads reads = reads_of(block, job.namespace_());
                for (const ServiceRead& one : reads.services) read_tags_.insert(one.tag);
                if (!has_imported_text(block)) continue;
                for (const VariableRead& one : reads.variables)
                    missing_variables_[{one.namespace_, one.path}] = one.is_missing;
            }
        }
    }
}

TemplateReads Dependencies::resolved(TemplateReads reads, const schema::TaskGroup& group) const {
    for (ServiceRead read : std::exchange(reads.services, {})) {
        if (!read.tag.empty() && !registered_tags_.contains(read.tag)) {
            // Consul has other instances too, and a node may interpolate a tag.
            const bool may_match =
                read.is_in_consul || std::ranges::any_of(registered_tags_, [](const auto& one) {
                    return one.contains("${");
                });
            read.tag = may_match ? "" : unknown_tag;
        }
        // A template sees the failing instances of its own group.
        for_each_service(group, [&](const schema::Service& own) {
            if (own.name() == read.name && read.health == ServiceRead::Health::usual)
                read.health = ServiceRead::Health::any;
        });
        // Consul has one catalog for the jobs of all namespaces.
        const auto found = consul_namespaces_.find(read.name);
        const bool is_found = read.is_in_consul && found != consul_namespaces_.end();
        for (const std::string& one : is_found ? found->second : std::set{read.namespace_}) {
            read.namespace_ = one;
            reads.services.insert(read);
        }
    }
    for (VariableRead read : std::exchange(reads.variables, {})) {
        const auto found = missing_variables_.find({read.namespace_, read.path});
        if (view_) {
            read.is_missing =
                !view_->tables().of<state::Variables>().contains({read.namespace_, read.path});
        } else if (found != missing_variables_.end()) {
            read.is_missing = found->second;
        } else {
            reads.has_other_data = true;
        }
        reads.variables.insert(std::move(read));
    }
    return reads;
}

// A check has lost its path, headers and command, so it becomes a TCP check.
void Dependencies::keep_services(const schema::TaskGroup& group, const Services& original,
                                 Services& copy) const {
    const auto keep_tags = [&](const auto& written, auto& kept, bool is_in_consul) {
        for (const std::string& tag : written) {
            if (!tag.empty() && tag != consul_tag && read_tags_.contains(tag)) *kept.Add() = tag;
        }
        if (is_in_consul) *kept.Add() = consul_tag;
    };
    for (auto written = original.begin(); schema::Service& service : copy) {
        const bool is_in_consul = is_registered_in_consul(*written);
        keep_tags(written->tags(), *service.mutable_tags(), is_in_consul);
        if (!written->canary_tags().empty()) {
            keep_tags(written->canary_tags(), *service.mutable_canary_tags(), is_in_consul);
            // An empty list would give a canary the usual tags.
            if (service.canary_tags().empty()) service.add_canary_tags("simulated-canary");
        }
        service.set_provider("nomad");
        service.set_port_label(simulated_port(group, service.port_label()));
        if (written->has_connect()) service.clear_task_name();  // it may name no task
        for (int number = 0; schema::ServiceCheck& check : *service.mutable_checks()) {
            check.set_type("tcp");
            check.set_name("check-" + std::to_string(++number));
            check.set_expose(false);
            if (written->has_connect()) check.clear_task_name();
            const bool lacks_port = check.port_label().empty() && service.port_label().empty();
            check.set_port_label(lacks_port ? "1" : simulated_port(group, check.port_label()));
        }
        ++written;
    }
}

void Dependencies::keep(const schema::Job& original, schema::Job& copy) const {
    for (int i = 0; i < original.task_groups_size(); ++i) {
        const schema::TaskGroup& group = original.task_groups(i);
        schema::TaskGroup& kept = *copy.mutable_task_groups(i);
        keep_services(group, group.services(), *kept.mutable_services());
        for (auto written = group.tasks().begin(); schema::Task& task : *kept.mutable_tasks()) {
            keep_services(group, written->services(), *task.mutable_services());
            list_services(task, upstreams_key, upstreams_of(*written, group));
            list_services(task, old_dependencies_key,
                          services_listed_in(*written, old_dependencies_key));
            for (const schema::Template& block : written->templates()) {
                schema::Template one = template_like(block, task.templates_size() + 1);
                one.set_embedded_tmpl(
                    imported_text(resolved(reads_of(block, original.namespace_()), group)));
                *task.add_templates() = std::move(one);
            }
            ++written;
        }
    }
}

}  // namespace drover::sim
