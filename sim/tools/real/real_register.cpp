#include "sim/tools/real/real_register.hpp"

#include "engine/jobspec/jobspec.hpp"
#include "engine/schema/json.hpp"
#include "engine/schema/request.pb.h"
#include "io/runtime/clock.hpp"
#include "sim/script/workloads/job_builder.hpp"

namespace drover::sim {

std::optional<std::uint64_t> RealRegister::read(RealWorld& world) {
    const auto leader = world.roles().leader;
    if (!leader) return std::nullopt;
    const Instant began = io::now();
    const auto response = world.site.call(*leader, {"/v1/job/register-0?consistent", {}, "GET"});
    schema::Response stored;
    const bool has_job =
        response.status == 200 && schema::from_json(response.body, *stored.mutable_job());
    if (!has_job && response.status != 404) return std::nullopt;
    history_.push_back({0, Operation::Kind::read, 0, register_value(stored),
                        Operation::Outcome::done, began, io::now()});
    world.marks.add("register.read");
    return stored.job().job_modify_index();
}

void RealRegister::operate(RealWorld& world) {
    const auto index = read(world);
    if (!index) return;
    Operation write{0,
                    Operation::Kind::compare_and_set,
                    history_.back().value,
                    history_.size(),
                    Operation::Outcome::unknown,
                    io::now(),
                    {}};
    schema::Job job =
        compare_and_set_request({}, "register-0", write.value, *index)->register_job().job();
    jobspec::canonicalise(job);
    const HttpCall call{
        "/v1/jobs",
        {{"Job", schema::to_json_value(job)}, {"EnforceIndex", true}, {"JobModifyIndex", *index}}};
    if (world.site.call(*world.roles().leader, call).status == 200) {
        write.outcome = Operation::Outcome::done;
        world.marks.add("register.written");
    }
    write.returned = io::now();
    history_.push_back(write);
}

void RealRegister::finish(RealWorld& world) {
    read(world);
    if (const auto verdict = check_register(history_); !verdict.linearizable)
        world.fail("linearizable", "register-0: " + verdict.anomaly);
}

}  // namespace drover::sim
