# Tests of this folder
