// See drivers/shared/executor/embedded_binary.hpp. Only Linux can execute from memory.
#include "drivers/shared/executor/embedded_binary.hpp"

#include "io/os/process.hpp"

namespace drover::drivers {

const std::string& embedded_binary_path() {
    static const std::string path = os::own_program();
    return path;
}

}  // namespace drover::drivers
