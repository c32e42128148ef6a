#include "agent/job_functions/host_inputs.hpp"

#include "agent/job_functions/cryptography.hpp"
#include "agent/job_functions/yaml_reader.hpp"
#include "io/runtime/clock.hpp"
#include "io/time_zones/time_zones.hpp"

namespace drover::agent {

jobspec::FileInputs host_inputs() {
    jobspec::FileInputs inputs;
    inputs.now = io::wall_now();
    if (const auto seed = io::entropy_seed()) inputs.prng = Prng{*seed};
    inputs.read_yaml = read_yaml;
    inputs.hash_password = hash_password;
    inputs.decrypt = decrypt_rsa;
    return inputs;
}

jobspec::ValidationLimits host_rules() { return {.time_zones = io::time_zones().get()}; }

}  // namespace drover::agent
