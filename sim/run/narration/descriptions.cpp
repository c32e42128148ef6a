#include "sim/run/narration/descriptions.hpp"

#include "engine/schema/objects/placement_batch.hpp"
#include "engine/state/rows.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

using google::protobuf::Message;
using std::to_string;

constexpr std::size_t short_id_length = 8;
constexpr std::size_t mentions_max = 6;

std::string with_short_id(std::string_view name, const Uuid& id) {
    return std::string{name} + " (" + id.text().substr(0, short_id_length) + ")";
}

std::string with_detail(const std::string& text, const std::string& detail) {
    return detail.empty() ? text : text + ": " + detail;
}

StateLine line_for(const schema::Node& node) {
    return {"nodes",
            state::to_uuid(node.id()).text(),
            node.name(),
            "",
            node.status() + ", " +
                (node.has_drain_strategy() ? "draining" : node.scheduling_eligibility()),
            node.modify_index()};
}

StateLine line_for(const schema::Job& job) {
    return {"jobs",
            job.namespace_() + "/" + job.id(),
            job.id(),
            job.id(),
            job.status() + ", " + job.type() + ", version " + to_string(job.version()) +
                (job.stop() ? ", stopped" : ""),
            job.modify_index()};
}

StateLine line_for(const schema::Deployment& deployment) {
    std::string text = with_detail(deployment.status(), deployment.status_description());
    for (const auto& group : deployment.task_groups())
        text += "; " + group.group() + " has " + to_string(group.healthy_allocs()) + " of " +
                to_string(group.desired_total()) + " healthy";
    return {"deployments",
            state::to_uuid(deployment.id()).text(),
            "deployment of " + deployment.job_id() + " v" + to_string(deployment.job_version()),
            deployment.job_id(),
            text,
            deployment.modify_index()};
}

StateLine line_for(const schema::Evaluation& evaluation) {
    const Uuid id = state::to_uuid(evaluation.id());
    return {"evaluations",
            id.text(),
            with_short_id("evaluation of " + evaluation.job_id(), id),
            evaluation.job_id(),
            with_detail(evaluation.status() + ", " + evaluation.triggered_by(),
                        evaluation.status_description()),
            evaluation.modify_index()};
}

StateLine line_for(const state::AllocationRow& row) {
    const schema::Allocation one = row.body.unpack();
    std::string text = one.client_status() + " on " + one.node_name() + ", version " +
                       to_string(one.job_version());
    const auto& health = one.deployment_status();
    if (health.canary()) text += ", canary";
    if (health.has_healthy()) text += health.healthy() ? ", healthy" : ", unhealthy";
    if (row.server_terminal())
        text += ", desired " + with_detail(one.desired_status(), one.desired_description());
    return {"allocations", row.id.text(), with_short_id(one.name(), row.id),
            one.job_id(),  text,          one.modify_index()};
}

StateLine line_for(const schema::Variable& variable) {
    std::string text = "written by entry " + to_string(variable.modify_index());
    if (variable.has_lock()) text += ", locked";
    const std::string name = "variable " + variable.namespace_() + "/" + variable.path();
    return {"variables", name, name, "", text, variable.modify_index(), {variable.path()}};
}

std::string node_label(const state::StateView& view, const std::string& raw_id) {
    const auto node = view.node(state::to_uuid(raw_id));
    return node ? node->name() : with_short_id("node", state::to_uuid(raw_id));
}

StateLine line_for(const state::StateView& view, const schema::CsiAttachment& attachment) {
    constexpr std::array attachment_states{"detached", "attaching", "attached", "detaching"};
    constexpr std::array claim_states{"waits to ", "may ", "must unmount and cease to ",
                                      "may no longer "};
    const std::string volume = "volume " + attachment.volume_id();
    StateLine line{
        "claims",
        attachment.namespace_() + "/" + volume + "/" + state::to_uuid(attachment.node_id()).text(),
        volume + " on " + node_label(view, attachment.node_id()),
        "",
        attachment_states.at(static_cast<std::size_t>(attachment.state())),
        attachment.modify_index(),
        {volume}};
    if (attachment.fence() == schema::CsiAttachment::FENCING) line.text += ", fencing";
    if (attachment.fence() == schema::CsiAttachment::FENCE_FAILED) line.text += ", not fenced";
    for (const schema::CsiClaim& claim : attachment.claims()) {
        const Uuid id = state::to_uuid(claim.alloc_id());
        line.text += with_detail("; " + with_short_id(claim.alloc_name(), id) + " " +
                                     claim_states.at(static_cast<std::size_t>(claim.state())) +
                                     (claim.usage().writes() ? "write" : "read"),
                                 claim.waits_for());
        line.aliases.push_back(id.text());
        if (const auto row = view.allocation(id)) line.job = row->body.job_id();
    }
    return line;
}

StateLine line_for(const state::StateView& view, const schema::HostVolumeClaim& claim) {
    const auto volume = view.find<state::HostVolumes>(state::to_uuid(claim.volume_id()));
    const std::string name = "volume " + claim.volume_name();
    return {"claims",
            state::to_uuid(claim.id()).text(),
            name + " of " + claim.alloc_name(),
            claim.job_id(),
            "held by " + allocation_label(view, state::to_uuid(claim.alloc_id())) +
                (volume ? " on " + node_label(view, volume->node_id()) : ""),
            claim.modify_index(),
            {name}};
}

std::vector<StateLine> claim_lines(const state::StateView& view, std::uint64_t after) {
    std::vector<StateLine> lines;
    const auto add = [&](const auto& table) {
        for (const auto& row : table.all()) {
            if (row->modify_index() > after) lines.push_back(line_for(view, *row));
        }
    };
    add(view.tables().of<state::CsiAttachments>());
    add(view.tables().of<state::VolumeClaims>());
    return lines;
}

// Collects the objects that a message mentions. It works by reflection, so a new request needs no
// change here.
class Mentions {
public:
    explicit Mentions(const state::StateView& view) : view_{view} {}

    std::string of_body(const Message& message, int body) && {
        const auto* const field = message.GetDescriptor()->FindFieldByNumber(body);
        if (field == nullptr) return "empty";
        visit(message, *field);
        return with_detail(field->name(), text_) +
               (count_ > mentions_max ? " and " + to_string(count_ - mentions_max) + " more" : "");
    }

private:
    void add(const std::string& text) {
        if (++count_ <= mentions_max) text_ += (text_.empty() ? "" : ", ") + text;
    }

    void add_allocation(const schema::Allocation& one) {
        const Uuid id = state::to_uuid(one.id());
        const std::string name =
            one.name().empty() ? allocation_label(view_, id) : with_short_id(one.name(), id);
        if (!one.desired_status().empty()) return add(one.desired_status() + " " + name);
        add(name + " is " + one.client_status());
    }

    void visit(const Message& message) {
        if (const auto* job = dynamic_cast<const schema::Job*>(&message))
            return add("job " + job->id());
        if (const auto* node = dynamic_cast<const schema::Node*>(&message))
            return add(node->name());
        if (const auto* one = dynamic_cast<const schema::Allocation*>(&message))
            return add_allocation(*one);
        if (const auto* one = dynamic_cast<const schema::Evaluation*>(&message))
            return add("evaluation of " + one->job_id() + " " + one->status());
        if (const auto* batch = dynamic_cast<const schema::PlacementBatch*>(&message)) {
            std::size_t count = 0;
            schema::for_each_placement(*batch, [&](const auto&) { ++count; });
            return add("place " + to_string(count) + " of " + batch->common().job_id());
        }
        if (dynamic_cast<const schema::Deployment*>(&message) != nullptr) return add("deployment");
        std::vector<const google::protobuf::FieldDescriptor*> fields;
        message.GetReflection()->ListFields(message, &fields);
        for (const auto* const field : fields) visit(message, *field);
    }

    void visit(const Message& message, const google::protobuf::FieldDescriptor& field) {
        const auto& reflection = *message.GetReflection();
        if (field.message_type() != nullptr) {
            if (!field.is_repeated()) return visit(reflection.GetMessage(message, &field));
            for (int i = 0; i < reflection.FieldSize(message, &field); ++i)
                visit(reflection.GetRepeatedMessage(message, &field, i));
        }
        if (field.is_repeated() ||
            field.cpp_type() != google::protobuf::FieldDescriptor::CPPTYPE_STRING)
            return;
        const std::string value = reflection.GetString(message, &field);
        const std::string& name = field.name();
        if (name == "job_id") add("job " + value);
        if (name == "volume_id" && field.type() == field.TYPE_STRING) add("volume " + value);
        if (name == "status" || name == "eligibility" || name == "path" || name == "name")
            add(value);
        if (name == "allocation_id") add(allocation_label(view_, state::to_uuid(value)));
        if (name != "node_id" && !name.ends_with("_node")) return;
        if (const auto node = view_.node(state::to_uuid(value))) add(node->name());
    }

    const state::StateView& view_;
    std::string text_;
    std::size_t count_{};
};

}  // namespace

std::vector<StateLine> state_lines(const state::StateView& view, std::uint64_t after) {
    std::vector<StateLine> lines;
    const auto add = [&](state::Table table, const auto& rows) {
        if (view.table_index(table) <= after) return;
        for (const auto& row : rows) {
            if (row->modify_index() > after) lines.push_back(line_for(*row));
        }
    };
    add(state::Table::nodes, view.nodes());
    add(state::Table::jobs, view.jobs());
    add(state::Table::deployments, view.deployments());
    add(state::Table::evaluations, view.evaluations());
    add(state::Table::variables, view.tables().of<state::Variables>().all());
    if (last_data_change(view, "claims") > after)
        std::ranges::move(claim_lines(view, after), std::back_inserter(lines));
    if (view.table_index(state::Table::allocations) <= after) return lines;
    for (const auto& row : view.allocations()) {
        if (row->body.modify_index() > after) lines.push_back(line_for(*row));
    }
    return lines;
}

std::uint64_t last_data_change(const state::StateView& view, std::string_view table) {
    using enum state::Table;
    if (table == "variables") return view.table_index(variables);
    if (table != "claims") return 0;
    return std::max(view.table_index(csi_attachments), view.table_index(volume_claims));
}

bool is_stored(const state::StateView& view, const StateLine& line) {
    if (line.table == "claims")
        return std::ranges::count(claim_lines(view, 0), line.id, &StateLine::id) != 0;
    if (line.table == "variables") {
        const std::string key = line.id.substr(line.id.find(' ') + 1);
        const std::size_t slash = key.find('/');
        return view.find<state::Variables>({key.substr(0, slash), key.substr(slash + 1)}) !=
               nullptr;
    }
    if (line.table == "jobs")
        return view.job({line.id.substr(0, line.id.find('/')), line.job}) != nullptr;
    const Uuid id = Uuid::from_text(line.id).value_or(Uuid{});
    return view.allocation(id) || view.evaluation(id) || view.deployment(id) || view.node(id);
}

StateLine machine_line(const World& world, std::uint32_t machine) {
    const std::string name = world.machine_name(machine);
    if (machine >= world.servers.size()) {
        const NodeProcess& node = world.nodes[machine - world.servers.size()];
        return {"agents", name, name, "",
                node.lost()                       ? "down, with its machine"
                : !node.agent_runs()              ? "down"
                : world.now() < node.resumes_at() ? "paused"
                                                  : "up"};
    }
    const ServerProcess& server = world.servers[machine];
    if (!server.runs())
        return {"servers", name, name, "", server.is_forming() ? "joining" : "down"};
    const std::string role = server.paused(world.now()) ? "paused"
                             : server.is_elected()      ? "leader"
                                                        : "follower";
    return {"servers", name, name, "", role + ", term " + to_string(server.term().value())};
}

std::string allocation_label(const state::StateView& view, const Uuid& id) {
    const auto row = view.allocation(id);
    return with_short_id(row ? row->body.name() : "allocation", id);
}

std::string request_text(const state::StateView& view, const schema::Request& request) {
    return Mentions{view}.of_body(request, request.body_case());
}

std::string entry_text(const state::StateView& view, const schema::Entry& entry) {
    return Mentions{view}.of_body(entry, entry.body_case());
}

}  // namespace drover::sim
