#include "tests/engine/growth/examples.hpp"

#include <google/protobuf/text_format.h>
#include <gtest/gtest.h>

#include <fstream>

#include "engine/jobspec/jobspec.hpp"
#include "engine/state/features.hpp"
#include "tests/engine/growth/pipeline.hpp"
#include "tests/engine/server/cluster.hpp"
#include "tests/engine/server/requests.hpp"

namespace drover::growth {
namespace {

using google::protobuf::FieldDescriptor;
using google::protobuf::Message;

constexpr const char* node_text = R"(register_node { node {
    id: "node-of-16-bytes" secret_id: "secret" name: "node" datacenter: "dc1" status: "ready"
    attributes { key: "consul.grpc" value: "8502" }
    attributes { key: "consul.version" value: "1.20.0" }
    attributes { key: "driver.mock" value: "1" }
    attributes { key: "kernel.name" value: "linux" }
    attributes { key: "nomad.service_discovery" value: "true" }
    attributes { key: "plugins.cni.version.bridge" value: "1.5.0" }
    attributes { key: "plugins.cni.version.consul-cni" value: "1.5.0" }
    attributes { key: "plugins.cni.version.firewall" value: "1.5.0" }
    attributes { key: "plugins.cni.version.host-local" value: "1.5.0" }
    attributes { key: "plugins.cni.version.loopback" value: "1.5.0" }
    attributes { key: "plugins.cni.version.portmap" value: "1.5.0" }
    attributes { key: "plugins.csi.version" value: "1" }
    attributes { key: "plugins.host_volume.mkdir.version" value: "1" }
    node_resources {
      cpu { cpu_shares: 100000000 } memory { memory_mb: 100000000 } disk { disk_mb: 100000000 }
      networks { mode: "host" device: "eth0" ip: "10.0.0.2" } networks { mode: "bridge" }
      node_networks { mode: "bridge" }
      node_networks { mode: "host" addresses { alias: "default" address: "10.0.0.2" } } } } })";

constexpr const char* plugin_text = R"(report_csi {
    node_id: "node-of-16-bytes" replaces_plugins: true
    plugins { plugin_id: "disks" healthy: true task: "plugin" node_info { id: "a" } } })";

constexpr const char* volume_text = R"(csi { kind: REGISTER volume {
    id: "data" name: "data" external_id: "data" plugin_id: "disks"
    parameters { key: "a" value: "a" }
    requested_capabilities { access_mode: "multi-node-multi-writer" attachment_mode: "file-system" }
    } })";

schema::Request request_of(const std::string& text) {
    schema::Request request;
    EXPECT_TRUE(google::protobuf::TextFormat::ParseFromString(text, &request)) << text;
    request.set_request_id("a-request-of-16b");
    request.mutable_authentication()->mutable_vouched()->set_fresh_secret(
        server::node_id(9).text());
    return request;
}

schema::Request job_request(const std::string& id, const std::string& more = "",
                            const std::string& name = "example.nomad.hcl") {
    std::ifstream file{EXAMPLE_FOLDER "/" + name};
    const std::string source{std::istreambuf_iterator<char>{file}, {}};
    schema::Job job = jobspec::parse_hcl({name, source}).value().job;
    job.set_id(id);
    EXPECT_TRUE(google::protobuf::TextFormat::MergeFromString(more, &job)) << more;
    schema::Request request = request_of("");
    *request.mutable_register_job()->mutable_job() = std::move(job);
    return request;
}

const state::AllocationRow& allocation_of(const state::StateView& view, const std::string& job) {
    for (const auto& row : view.allocations_of({"default", job})) return *row;
    throw std::logic_error{"the example job " + job + " is not placed"};
}

schema::Request plugin_report(const state::StateView& view) {
    schema::Request request = request_of(plugin_text);
    request.mutable_report_csi()->mutable_plugins(0)->set_alloc_id(
        allocation_of(view, "plugin").id.raw());
    return request;
}

state::StateView build_example_state() {
    server::Cluster cluster{{.servers = 1}};
    EXPECT_TRUE(cluster.run_until(
        [&] { return cluster.server(0).view().feature_level() == state::newest_level; }));
    state::State state = state::State::fork(cluster.server(0).view());
    const auto write = [&](const schema::Request& request) {
        EXPECT_EQ(carry_out(state, request).refusal, "");
    };
    write(request_of(node_text));
    write(request_of(R"(update_node_status { node_id: "node-of-16-bytes" status: "ready" })"));
    write(request_of(R"(register_job { job { id: "plugin" task_groups { name: "main" tasks {
        name: "plugin" driver: "mock" csi_plugin_config { id: "disks" type: "node" } } } } })"));
    write(plugin_report(state.view()));
    write(request_of(volume_text));
    write(job_request("web", "update { max_parallel: 0 }"));
    write(job_request("form", R"(type: "batch" parameterized_job { meta_optional: "a" })"));
    return state.view();
}

void name_objects(Message& body) {
    const state::AllocationRow& allocation = allocation_of(example_state(), "web");
    const std::map<std::string, std::string> values{
        {"job_id", "web"},
        {"group", "main"},
        {"name", "a"},
        {"node_id", allocation.node_id.raw()},
        {"allocation_id", allocation.id.raw()},
        {"deployment_id",
         std::string{allocation_of(example_state(), "plugin").body.deployment_id()}}};
    for (const auto& [name, value] : values) {
        const FieldDescriptor* const field = body.GetDescriptor()->FindFieldByName(name);
        if (field != nullptr && field->cpp_type() == FieldDescriptor::CPPTYPE_STRING &&
            !field->is_repeated())
            body.GetReflection()->SetString(&body, field, value);
    }
}

// Calls `use` once for each alternative of the message's oneof, or once if it has none.
void each_choice(Message& message, const std::string& name,
                 const std::function<void(const std::string&)>& use) {
    if (message.GetDescriptor()->real_oneof_decl_count() == 0) return use(name);
    const auto& choices = *message.GetDescriptor()->oneof_decl(0);
    for (int i = 0; i < choices.field_count(); ++i) {
        const FieldDescriptor* const field = choices.field(i);
        const std::string longer = name + " " + field->name();
        if (field->message_type() == schema::Query::descriptor())
            continue;  // reads are not drafted
        if (field->message_type() != nullptr) {
            Message& body = *message.GetReflection()->MutableMessage(&message, field);
            name_objects(body);
            each_choice(body, longer, use);
        } else if (field->cpp_type() == FieldDescriptor::CPPTYPE_STRING) {
            message.GetReflection()->SetString(&message, field, "node-of-16-bytes");
            use(longer);
        }
    }
}

}  // namespace

const state::StateView& example_state() {
    static const state::StateView view = build_example_state();
    return view;
}

std::map<std::string, schema::Request> written_examples() {
    schema::Request report = request_of(R"(update_allocations {
        allocations { client_status: "running" node_id: "node-of-16-bytes"
            task_states { task: "app" state: "running" events { type: "Started" } } } })");
    report.mutable_update_allocations()->mutable_allocations(0)->set_id(
        allocation_of(example_state(), "web").id.raw());
    return {
        {"a job", job_request("new")},
        {"a job in the mesh", job_request("new", "", "mesh.nomad.hcl")},
        {"a multiregion job", request_of(R"(register_job { job { id: "wide"
             multiregion { regions { name: "global" } }
             task_groups { name: "main" tasks { name: "app" driver: "mock" } } } })")},
        {"a job for other regions", request_of(R"(register_job { job { id: "far"
             multiregion { regions { name: "other" } } task_groups { tasks {} } } })")},
        {"a dispatch",
         request_of(R"(dispatch_job { job_id: "form" meta { key: "a" value: "a" } })")},
        {"a scaling", request_of(R"(scale_job { job_id: "web" group: "main" count: 2 })")},
        {"a node", request_of(node_text)},
        {"a report", report},
        {"a plugin", plugin_report(example_state())},
        {"a CSI volume", request_of(volume_text)},
        {"a host volume", request_of(R"(create_host_volume { name: "a" plugin_id: "mkdir"
             constraints { l_target: "${node.datacenter}" operand: "regexp"
                           r_target: "dc1|\\pL{30}" } })")},
        {"a token", request_of(R"(change_acl { put_token { type: "client" policies: "a" } })")}};
}

std::map<std::string, schema::Request> generated_examples() {
    std::map<std::string, schema::Request> all;
    schema::Request request = request_of("");
    each_choice(request, "a bare", [&](const std::string& name) { all[name] = request; });
    return all;
}

}  // namespace drover::growth
