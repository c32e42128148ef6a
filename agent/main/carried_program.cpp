// Embeds the executor's binary in the agent. See drivers/shared/executor/embedded_binary.hpp.
__asm__(
    ".section .rodata\n"
    ".global drover_carried_program\n"
    ".global drover_carried_program_end\n"
    "drover_carried_program:\n"
    ".incbin \"" DROVER_CARRIED_PROGRAM
    "\"\n"
    "drover_carried_program_end:\n"
    ".previous\n");
